import { expect, test } from "vitest";
import { fresh, HERE, holdfast, startsProcesses } from "./support.ts";

startsProcesses();

test.concurrent.each([
  [["run", "x", "--max-hold", "10s"], "--max-hold must be no shorter than --ttl"],
  [["run", "x", "--wait", "soon"], "--wait must be"],
  [["run", "x", "--wait", "ttl"], 'but got "ttl"'],
  [["run", "x", "--owner", "x".repeat(300)], "--owner must be"],
])("the error for %j names flags, and not the library's options", async (words, message) => {
  const { code, stderr } = await holdfast([...words, ...HERE, "--", "true"]);
  expect(stderr).toContain(message);
  expect(code).toBe(2);
});

test.concurrent.each([
  ["lock", "x", "soon"],
  ["extend", "x", "tAAAAAAAAAAAAAAAAAAAAAA", "2d"],
])("the error for the TTL of %s names its argument", async (...words) => {
  expect((await holdfast([...words, ...HERE])).stderr).toContain("MS must be");
});

test.concurrent("a held lock is only a reason to increase --wait if the caller waited", async () => {
  const name = fresh();
  const held = await holdfast(["lock", name, "1m", "--owner", "wait", ...HERE]);
  const runWith = (wait: string) => holdfast(["run", name, "--wait", wait, ...HERE, "--", "true"]);
  const [skipped, waited] = await Promise.all([runWith("0"), runWith("1s")]);
  await holdfast(["unlock", name, held.stdout.trim(), ...HERE]);

  expect(skipped.stderr).toContain('(held by "wait"), because --wait is 0');
  expect(skipped.stderr).not.toContain("Increase");
  expect(waited.stderr).toContain("Increase --wait");
});
