/**
 * A program written for the native `navigator.locks`, with no knowledge of holdfast. It increments a counter in a file,
 * which would lose updates without a lock, and then tries to be the leader until it exits. Argument: the file path.
 */
import { readFile, writeFile } from "node:fs/promises";

const [, , file = ""] = process.argv;

async function count(): Promise<void> {
  const before = Number(await readFile(file, "utf8"));
  await writeFile(file, String(before + 1));
}

for (let round = 0; round < 25; round++) await navigator.locks.request("counter", count);
console.log("counted");

await navigator.locks.request("leader", { ifAvailable: true }, async (lock) => {
  if (lock) await new Promise((resolve) => setTimeout(resolve, 10));
});
await navigator.locks.request("leader", () => {
  console.log("leader");
  setInterval(() => {}, 1000);
  return new Promise(() => {});
});
