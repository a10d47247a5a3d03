// A Worker on the free plan may send 50 requests, and its release must leave most of them to the application.
import { createHash } from "node:crypto";
import { expect, test } from "vitest";
import { memory } from "../../../adapters/memory.ts";
import { type Fetch, upstash } from "../../../adapters/upstash.ts";
import { createLocks } from "../../../src/index.ts";
import { virtualClock } from "../../../src/testing.ts";

/** An Upstash database in virtual time, which responds with `outage` while that is set. */
function createDatabase(seed: number) {
  const clock = virtualClock(seed);
  const store = memory({ clock });
  const sourceByHash = new Map<string, string>();
  const state = { names: [] as string[], outage: undefined as Fetch | undefined };

  const fetch: Fetch = async (url, init) => {
    const [name = "", script = "", keyCount, ...rest] = JSON.parse(init.body) as string[];
    state.names.push(name);
    if (state.outage) return state.outage(url, init);

    if (name === "EVAL") sourceByHash.set(createHash("sha1").update(script).digest("hex"), script);
    const source = (sourceByHash.get(script) ?? script).replace(/^#!.*/, "");
    const result = await store.eval(source, rest.slice(0, Number(keyCount)), rest.slice(Number(keyCount)));
    return { status: 200, text: async () => JSON.stringify({ result }) };
  };

  const transport = upstash({ url: `https://${crypto.randomUUID()}.invalid`, token: "token", fetch });
  return { clock, state, locks: createLocks(transport, { clock, onEvent() {} }) };
}

test.for([503, 502])("during HTTP %i, a release sends at most 11 requests at first, and 25 in all", async (status) => {
  for (let seed = 1; seed <= 20; seed++) {
    const { clock, state, locks } = createDatabase(seed);
    const runCycle = async () => {
      await clock.runUntilSettled(locks.request("report", () => {}));
      return state.names.at(-1);
    };
    // A hash costs one more request, because its source follows.
    await expect.poll(runCycle, { interval: 1 }).toBe("EVALSHA");

    await clock.runUntilSettled(
      locks.request("report", () => {
        state.names = [];
        state.outage = async () => ({ status, text: async () => "" });
      }),
    );
    expect(state.names.length).toBeLessThanOrEqual(11);

    await clock.advance("1m");
    expect(state.names.length).toBeLessThanOrEqual(25);
  }
});
