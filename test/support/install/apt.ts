import { accessSync, constants, existsSync } from "node:fs";
import { rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { runCommand } from "../processes/command.ts";

export function onPath(program: string): string | undefined {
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
  if (!onPath("apt-get")) return "apt-get is not available";
  return process.getuid?.() === 0 ? undefined : "apt-get needs root";
}

/** Installs packages. Returns a description of the outcome, for use in an error message. */
export async function installWithApt(...names: string[]): Promise<string> {
  const obstacle = aptObstacle();
  if (obstacle) return obstacle;
  const options = { timeout: 600_000, env: { ...process.env, DEBIAN_FRONTEND: "noninteractive" } };
  // Exit code 101 stops the package from starting a service, which nothing would shut down.
  const policy = "/usr/sbin/policy-rc.d";
  const ownPolicy = !existsSync(policy);
  try {
    if (ownPolicy) await writeFile(policy, "#!/bin/sh\nexit 101\n", { mode: 0o755 });
    // Several test files may install at the same time, and apt-get fails if another instance is running.
    const install = 'apt-get update && apt-get install -y --no-install-recommends "$@"';
    await runCommand("flock", [join(tmpdir(), "holdfast-apt.lock"), "sh", "-c", install, "sh", ...names], options);
    return `apt-get installed ${names.join(", ")}, but PATH does not have it`;
  } catch (error) {
    return `apt-get failed: ${(error as Error).message.trim().slice(-300)}`;
  } finally {
    if (ownPolicy) await rm(policy, { force: true });
  }
}
