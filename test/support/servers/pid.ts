import type { ChildProcess } from "node:child_process";
import { once } from "node:events";

/**
 * Resolves to the ID of a process that was just spawned, or rejects if it could not start. Never fall back to 0 instead,
 * because `process.kill(0)` signals the caller's own process group.
 */
export async function pidOf(child: ChildProcess): Promise<number> {
  if (child.pid !== undefined) return child.pid;

  const [cause] = await once(child, "error");
  throw new Error(`Could not start ${child.spawnfile} (${cause.code}). Check that it is installed.`, { cause });
}
