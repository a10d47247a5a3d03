import { expect, test } from "vitest";
import { memory } from "../../../adapters/memory.ts";
import { createLocks } from "../../../src/index.ts";
import { EXTEND } from "../../../src/protocol/lock-scripts.ts";
import { RESERVED } from "../../../src/protocol/token.ts";
import { virtualClock } from "../../../src/testing.ts";
import { runCommand } from "../../support/processes/command.ts";
import { countHoldersAfterLateExtension, READS_BEFORE_EXPIRY } from "../../support/virtual/last-millisecond.ts";

test.each(["worker", "worker-$$", "$&"])("a renewal confirms a lock that is reserved for owner %j", async (owner) => {
  const transport = memory({ clock: { now: () => 0 } });
  const token = `t${"a".repeat(22)}: ${owner}`;
  await transport.set("lock", RESERVED + token, { nx: true, px: 1000 });

  expect(await transport.eval(EXTEND, ["lock"], [token, "5000"])).toEqual(["held", 5000, "", "="]);
  expect(transport.entries()).toEqual([{ key: "lock", value: token, pttl: 5000 }]);
});

test.for(READS_BEFORE_EXPIRY)("a lock that expires during an extension has one holder: %d", async (reads) => {
  const clock = virtualClock();
  const locks = createLocks(memory(), { clock });

  expect(await countHoldersAfterLateExtension(reads, { locks, clock })).toBe(1);
});

test.each([
  { wakeups: undefined, queued: 1 },
  { wakeups: false, queued: 0 },
])("with wakeups: $wakeups, the queue has $queued waiters", async ({ wakeups, queued }) => {
  const clock = virtualClock();
  const locks = createLocks(memory({ clock, wakeups }), { clock });
  const holder = await locks.acquire("x");
  const waiter = locks.request("x", () => "ran");

  await clock.advance(2000);
  expect((await locks.query("x")).waiting ?? 0).toBe(queued);

  await holder.release();
  expect(await clock.runUntilSettled(waiter)).toBe("ran");
});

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
