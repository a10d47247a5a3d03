// Records the error messages of another server version in refusals.json.
// Usage: node test/backend/record-refusals.ts NAME BINARY
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { refusalsOf } from "../support/redis/server-refusals.ts";

const [name, binary] = process.argv.slice(2);
if (!name || !binary)
  throw new Error("which server? node test/backend/record-refusals.ts 'Redis 7.0.15' /usr/bin/redis-server");

const file = new URL("refusals.json", import.meta.url);
const recorded: Record<string, Record<string, string[]>> = JSON.parse(readFileSync(file, "utf8"));
const dir = mkdtempSync(join(tmpdir(), "holdfast-refusals-"));
try {
  for (const [cause, words] of Object.entries(await refusalsOf(binary, dir))) {
    const versions = recorded[cause] ?? {};
    recorded[cause] = versions;
    versions[words] = [...new Set([...(versions[words] ?? []), name])].sort();
  }
  writeFileSync(file, `${JSON.stringify(recorded, null, 2)}\n`);
} finally {
  rmSync(dir, { recursive: true });
}
