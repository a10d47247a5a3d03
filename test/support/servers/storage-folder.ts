import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";

/** A temporary folder for a database or for Durable Objects. Uses /dev/shm if it exists, because a disk is ten times slower. */
export function storageFolder(): { path: string; remove(): void } {
  const path = mkdtempSync(`${existsSync("/dev/shm") ? "/dev/shm" : tmpdir()}/holdfast-objects-`);
  return { path, remove: () => rmSync(path, { recursive: true, force: true, maxRetries: 3 }) };
}
