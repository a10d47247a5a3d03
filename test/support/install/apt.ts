import { accessSync, constants } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { runCommand } from "../processes/command.ts";

/**
 * The PATH of the packages' scripts. Its first folder replaces the two programs with which they start their services,
 * which nothing would shut down. A policy-rc.d would do the same, but an interrupted run could leave it behind.
 */
const DPKG_PATH = `${join(import.meta.dirname, "no-services")}:/usr/sbin:/usr/bin:/sbin:/bin`;

export function findOnPath(program: string): string | undefined {
  for (const folder of (process.env.PATH ?? "").split(delimiter)) {
    const path = join(folder, program);
    try {
      accessSync(path, constants.X_OK);
      if (folder) return path;
    } catch {}
  }
  return undefined;
}

/** Why packages cannot be installed here, or undefined if they can. */
export function aptObstacle(): string | undefined {
  if (!findOnPath("apt-get")) return "apt-get is not available";
  return process.getuid?.() === 0 ? undefined : "apt-get needs root";
}

/** Installs packages. Returns a description of the outcome, for use in an error message. */
export async function installWithApt(...names: string[]): Promise<string> {
  const obstacle = aptObstacle();
  if (obstacle) return obstacle;

  console.error(`Installing on this machine with apt-get: ${names.join(", ")}. A server may then start at boot.`);

  const args = ["-o", `DPkg::Path=${DPKG_PATH}`, ...names];
  const options = { timeout: 600_000, env: { ...process.env, DEBIAN_FRONTEND: "noninteractive" } };
  try {
    // Several test files may install at the same time, and apt-get fails if another instance is running.
    const install = 'apt-get update && apt-get install -y --no-install-recommends "$@"';
    await runCommand("flock", [join(tmpdir(), "holdfast-apt.lock"), "sh", "-c", install, "sh", ...args], options);
    return `apt-get installed ${names.join(", ")}, but PATH does not have it`;
  } catch (error) {
    return `apt-get failed: ${(error as Error).message.trim().slice(-300)}`;
  }
}
