import { spawnSync } from "node:child_process";
import { findOnPath } from "../support/install/apt.ts";
import { getMongod } from "../support/install/mongodb.ts";
import { installedPostgres } from "../support/servers/postgres.ts";
import { findLibfaketime } from "./clocks.ts";
import type { Setup } from "./setups/setup.ts";

/** The Debian package of each program that creates the network. */
const TOOLS = { ip: "iproute2", nft: "nftables", unshare: "util-linux", setpriv: "util-linux", mount: "mount" };

const SERVERS: Record<Setup["program"], { find(): unknown; advice: string }> = {
  Redis: {
    find: () => findOnPath("redis-server") && findOnPath("redis-cli"),
    advice: "Install the package redis-server.",
  },
  PostgreSQL: { find: installedPostgres, advice: "Install the package postgresql." },
  // Docker is no substitute, because the server must run inside the sandbox.
  MongoDB: { find: () => getMongod().catch(() => undefined), advice: "Put mongod or micromamba on PATH." },
};

/** Returns a sentence for each thing that this machine lacks. */
export async function missingFor(setups: readonly Setup[]): Promise<string[]> {
  if (process.platform !== "linux") return ["These tests need Linux, because they use its network namespaces."];

  const missing: string[] = [];
  if (process.getuid?.() !== 0) missing.push("These tests need root, to create namespaces and firewall rules.");

  for (const [program, debianPackage] of Object.entries(TOOLS)) {
    if (!findOnPath(program)) missing.push(`${program} is not on PATH. Install the package ${debianPackage}.`);
  }
  if (missing.length === 0) missing.push(...kernelObstacle());
  if (!findLibfaketime()) missing.push("libfaketime is missing. Install the package libfaketime.");

  for (const program of new Set(setups.map((setup) => setup.program))) {
    const { find, advice } = SERVERS[program];
    if (!(await find())) missing.push(`${program} is missing. ${advice}`);
  }
  return missing;
}

/** Root in a container usually lacks the capabilities, and a kernel may lack the modules. */
function kernelObstacle(): string[] {
  const trial = "ip link add hub type bridge && ip link add type veth && nft add table bridge faults";
  const flags = ["--net", "--mount", "--pid", "--fork", "--mount-proc"];
  const { status, stderr } = spawnSync("unshare", [...flags, "sh", "-c", trial], { encoding: "utf8" });
  if (status === 0) return [];
  return [`Could not create a network with a firewall: ${stderr.trim()}. In Docker, use --privileged.`];
}
