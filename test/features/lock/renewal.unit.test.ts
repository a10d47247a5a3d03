import { describe, expect, test } from "vitest";
import { type Bench, bench } from "../../support/bench.ts";
import { aborts, DOWN } from "../../support/unit.ts";
import { BLACK_HOLE, LOST_REPLY, type Treatment } from "../../support/wire.ts";

const BROKEN: Treatment = { throws: new Error("socket hang up") };

function extends_({ network }: Bench): number[] {
  return network.calls.filter(({ command }) => command === "extend").map(({ at }) => at);
}

describe("renewal", () => {
  test("goes on with the longest ttl that was asked for, and never shortens", async () => {
    const all = bench();
    const lease = await all.locks.acquire("x", { ttl: "10s", renew: true });
    await lease.extend("60s");
    const until = lease.expiresAt;
    await lease.extend("5s");
    expect(lease.expiresAt).toBe(until);
    expect(all.store.entries().find(({ key }) => key === "lock:x")?.pttl).toBe(60_000);
    await all.clock.advance(200_000);
    const asked = all.network.calls.filter(({ command }) => command === "extend").map(({ args }) => args[1]);
    expect(new Set(asked.slice(2))).toEqual(new Set(["60000"]));
    expect(lease.held).toBe(true);
  });

  test("never runs twice at once, and requests of one lease follow one another", async () => {
    const all = bench();
    let [now, most] = [0, 0];
    all.network.treat = () => ({ arrives: 1500, answers: 1500 });
    const slow = all.network.eval;
    all.network.eval = async (...args) => {
      most = Math.max(most, ++now);
      return slow(...args).finally(() => now--);
    };
    const lease = await all.clock.runUntilSettled(all.locks.acquire("x", { ttl: "10s", renew: true }));
    const work = [lease.extend(), lease.verify(), lease.extend("20s"), lease.verify()];
    await all.clock.runUntilSettled(Promise.all(work));
    await all.clock.advance(60_000);
    await all.clock.runUntilSettled(Promise.all([lease.verify(), lease.release(), lease.release()]));
    expect(most).toBe(1);
  });

  test.each([20, 25, 50, 100, 250, 1000])(
    "with a ttl of %d ms is at most four requests a ttl, whatever they meet",
    async (ttl) => {
      for (const treatment of [{}, DOWN, BROKEN, BLACK_HOLE, LOST_REPLY, { answers: ttl / 10 }]) {
        const all = bench();
        all.network.treat = ({ command }) => (command === "extend" ? treatment : undefined);
        await all.locks.acquire("x", { ttl: `${ttl}ms`, renew: true });
        const from = all.clock.monotonic();
        await all.clock.advance(ttl * 20);
        const sent = extends_(all).map((at) => at - from);
        for (const begin of sent) {
          const within = sent.filter((at) => at >= begin && at < begin + ttl);
          expect(within.length, `${JSON.stringify(treatment)}: ${sent}`).toBeLessThanOrEqual(4);
        }
        expect(sent.length).toBeGreaterThan(0);
      }
    },
  );
});

describe("an unknown outcome of a renewal", () => {
  test.each([
    ["refused", DOWN],
    ["lost on the way back", LOST_REPLY],
    ["lost on the way", BLACK_HOLE],
    ["broken off", BROKEN],
    ["malformed", { says: "<html>502</html>" }],
  ])("(%s) changes nothing: it is asked again, and the lease goes on", async (_, treatment) => {
    const all = bench();
    all.network.treat = ({ command, nth }) => (command === "extend" && nth <= 2 ? treatment : undefined);
    const lease = await all.locks.acquire("x", { renew: true });
    const at = aborts(all, lease);
    await all.clock.advance(300_000);
    expect([lease.held, at]).toEqual([true, []]);
    expect(all.events.filter(({ type }) => type === "failed").map(({ during }) => during)).toEqual(["renew", "renew"]);
  });

  test("is asked about again before the next third", async () => {
    const all = bench();
    all.network.treat = ({ command, nth }) => (command === "extend" && nth === 1 ? DOWN : undefined);
    await all.locks.acquire("x", { renew: true });
    const began = all.clock.monotonic();
    await all.clock.advance(19_000);
    expect(extends_(all).map((at) => at - began)).toEqual([10_000, 15_000]);
  });

  test.each([
    ["nothing is answered", BLACK_HOLE],
    ["everything is refused", DOWN],
    ["answers are lost", LOST_REPLY],
  ])("that stays unknown (%s) ends the lease at its deadline, not before and not later", async (_, treatment) => {
    const all = bench();
    const lease = await all.locks.acquire("x", { ttl: "10s", renew: true });
    const at = aborts(all, lease);
    all.network.treat = () => treatment;
    const deadline = all.clock.monotonic() + lease.remaining();
    await all.clock.advance(60_000);
    expect(at).toHaveLength(1);
    expect(at[0]).toBeLessThan(deadline);
    expect(at[0]).toBeGreaterThanOrEqual(deadline - 26);
    expect(lease.signal.reason).toMatchObject({ reason: "unreachable" });
    expect(lease.held).toBe(false);
  });

  test("that was answered once more counts from that renewal", async () => {
    const all = bench();
    all.network.treat = ({ command, nth }) => (command === "extend" && nth > 1 ? BLACK_HOLE : undefined);
    const lease = await all.locks.acquire("x", { ttl: "9s", renew: true });
    const at = aborts(all, lease);
    const renewedAt = all.clock.monotonic() + 3000;
    await all.clock.advance(60_000);
    expect(at).toEqual([renewedAt + 9000 - 92 - 25]);
  });
});

describe("a lease that is renewed ends by whichever clock says so first", () => {
  const [MINUTE, HOUR] = [60_000, 3_600_000];

  // While a machine sleeps its monotonic clock stands still, and the wall clock goes on.
  test.each([[[0]], [[-2 * MINUTE]], [[-2 * MINUTE, -HOUR]], [[-HOUR, 15_000, -2 * MINUTE, 15_000]]])(
    "after the wall clock was set by %j ms, and the machine slept for a minute",
    async (jumps) => {
      const { clock, locks } = bench();
      const lease = await locks.acquire("x", { renew: true });
      for (const jump of jumps) {
        clock.jumpWall(jump);
        await clock.advance(MINUTE);
        expect(lease.held).toBe(true);
      }
      clock.jumpWall(MINUTE);
      expect([lease.held, lease.signal.reason.reason]).toEqual([false, "expired"]);
    },
  );

  test("also after a renewal while the wall clock was set back, in a sleep that only that clock sees", async () => {
    const { clock, locks, network } = bench();
    const lease = await locks.acquire("x", { renew: true });
    clock.jumpWall(-100_000);
    await clock.advance(11_000);
    expect(network.sent("extend")).toBe(1);
    expect(lease.remaining()).toBeGreaterThan(28_000);
    clock.jumpWall(31_000);
    expect(lease.held).toBe(false);
  });
});
