import { expect, test } from "vitest";
import { runCommand } from "../../support/processes/command.ts";

const urlOf = (file: string): string => new URL(`../../../${file}`, import.meta.url).href;

const PROGRAM = `
import { memory } from "${urlOf("adapters/memory.ts")}";
import { createLocks } from "${urlOf("src/index.ts")}";
import { singleFlight } from "${urlOf("src/single-flight.ts")}";
import { virtualClock } from "${urlOf("src/testing.ts")}";

const clock = virtualClock();
const locks = createLocks(memory({ clock }), { clock });
let total = 0;
for (let page = 0; page < 400; page++) {
  total += (await singleFlight(locks, "page:" + page, { keep: "1s" }, () => "x".repeat(500_000))).length;
  await clock.advance("1m");
}
console.log(String(total));`;

test("200 MB of results that expire one by one fit in a heap of 64 MB", async () => {
  const flags = ["--max-old-space-size=64", "--input-type=module"];

  const { stdout } = await runCommand(process.execPath, [...flags, "--eval", PROGRAM]);

  expect(Number(stdout)).toBe(200_000_000);
});
