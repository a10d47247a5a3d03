// Expressions, zones and times that come from other schedulers.
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { isOverdue, runScheduled, schedule } from "../../src/cron.ts";
import { failsWith } from "../support/outcome.ts";
import { virtualLocks } from "../support/virtual/locks.ts";

test.for([
  { cron: "0 0 12 * * ?" },
  { cron: "0 15 10 ? * 2" },
  { cron: "0 8 ? * *" },
  { cron: "0 8 * * ?" },
  { cron: "0 8 * * *", timeZone: "CET" },
  { cron: "0 8 * * *", timeZone: "utc" },
])("%o is accepted", async (options) => {
  expect(await isOverdue(virtualLocks().locks, "x", options)).toBe(true);
});

describe.for([
  ["navigator", { userAgent: "Cloudflare-Workers" }],
  ["Deno", { cron() {} }],
] as const)("where %s counts Sunday as 1", ([name, value]) => {
  function setUp() {
    const { locks } = virtualLocks();
    vi.stubGlobal(name, value);
    onTestFinished(() => void vi.unstubAllGlobals());
    return locks;
  }

  test.for(["0 8 * * 2", "0 8 * * MON,3", "0 0 8 * * 1-5 ", "0 8 * * 6L"])("%s is refused", async (cron) => {
    const locks = setUp();

    await failsWith("OPTIONS", isOverdue(locks, "x", { cron }));
    const error = await failsWith("OPTIONS", runScheduled(locks, "x", { cron }, vi.fn()));

    expect(error.message).toContain('names such as "MON"');
  });

  test.for(["0 8 * * MON-FRI", "0 8 * * TUE#1", "0 8 * * */2", "0 8 5 * *", "@daily"])(
    "%s is accepted",
    async (cron) => {
      expect(await runScheduled(setUp(), "x", { cron }, vi.fn())).toBe(true);
    },
  );
});

test("schedule accepts weekday numbers beside Deno.cron, which does not trigger it", async () => {
  const { locks } = virtualLocks();
  vi.stubGlobal("Deno", { cron() {} });
  onTestFinished(() => void vi.unstubAllGlobals());

  const stopped = schedule(locks, "x", { cron: "0 8 * * 2", signal: AbortSignal.abort() }, vi.fn());

  await expect(stopped).resolves.toBeUndefined();
});

test("the metadata of a Vercel Schedule is rounded down to the second, also as a string", async () => {
  const { clock, locks } = virtualLocks();
  const second = Math.floor(clock.now() / 1000) * 1000;
  const date = new Date(second + 999);
  const times: number[] = [];

  for (const scheduledAt of [date.toISOString(), date]) {
    const metadata = { name: "report", scheduledAt };
    await runScheduled(locks, "x", { at: metadata }, ({ at }) => times.push(+at));
  }

  expect(times).toEqual([second]);
});
