import { afterAll, beforeAll, describe, expect, test } from "vitest";
import type { Order } from "./entries/routes.ts";
import { edgeFixture, isRelease } from "./support/fixture.ts";
import { type Isolate, startEdgeRuntime } from "./support/isolate.ts";

const fixture = edgeFixture();
let edge: Pick<Isolate, "send">;
beforeAll(async () => {
  edge = await startEdgeRuntime(fixture.address);
});
afterAll(async () => {
  const noted = await fixture.isolate.log();
  expect(noted.filter((line) => line.startsWith("unhandled"))).toEqual([]);
});

const retry = { min: 5, max: 30 };
const times = <T>(count: number, each: (index: number) => T) =>
  Array.from({ length: count }, (_, index) => each(index));

describe.each([
  ["workerd", "rest"],
  ["workerd", "memory"],
  ["edge-runtime", "rest"],
  ["edge-runtime", "memory"],
] as const)("concurrent requests in one %s isolate, with module-level locks over %s", (runtime, over) => {
  const send = (route: string, order: Order) =>
    (runtime === "workerd" ? fixture.isolate : edge).send(route, { over, ...order }).answer;

  test("hold one lock in turn, while some abort with their own signal and some time out", async () => {
    const { name } = fixture.rest.fresh();
    const { value: lease } = await send("pass", { name, options: { ttl: "10m" } });
    const quitters = times(3, () => send("hold", { name, options: { wait: "60s", retry }, abortAfter: 50 }));
    // Use maxAttempts, because on a busy machine a short wait could fail with BACKEND before the first reply.
    const late = times(3, () => send("hold", { name, options: { wait: "60s", maxAttempts: 3, retry } }));
    const patient = times(20, () => send("hold", { name, hold: 5, options: { wait: "60s", retry } }));
    for (const { error } of await Promise.all(quitters)) expect(error?.message).toBe("this request gave up");
    for (const { error } of await Promise.all(late)) expect(error?.code).toBe("TIMEOUT");

    // One request handed the lease over, and another one verifies, extends and releases it.
    const seen = { before: false, verified: true, held: true, extended: true, released: true };
    expect((await send("receive", { lease })).value).toEqual({ ...seen, fence: lease.fence });
    const answers = await Promise.all(patient);
    expect(answers.filter(({ error }) => error)).toEqual([]);
    const turns = answers.map(({ value }) => value).sort((a, b) => a.fence - b.fence);
    for (const [i, turn] of turns.entries()) if (i) expect(turn.began).toBeGreaterThanOrEqual(turns[i - 1].ended);
  });

  test("share one singleFlight computation, and all get its result", async () => {
    const { name } = fixture.rest.fresh();
    const answers = await Promise.all(times(20, () => send("flight", { name, hold: 300, options: { retry } })));
    expect(answers).toEqual(times(20, () => ({ value: { made: name, nth: 1 } })));
  });
});

describe.each(["workerd", "edge-runtime"] as const)("in %s", (runtime) => {
  const send = (route: string, order: Order) =>
    (runtime === "workerd" ? fixture.isolate : edge).send(route, order).answer;

  test("each request receives its own pub/sub message, and leaves no stream open", async () => {
    const channels = times(5, () => fixture.rest.fresh().key);
    for (const some of [channels.slice(0, 1), channels]) {
      const received = await Promise.all(some.map((name) => send("listen", { name })));
      expect(received).toEqual(some.map((name) => ({ value: `for ${name}` })));
    }
    // In workerd an abandoned stream closes with its request. In edge-runtime, requests share one lifetime, so it would
    // stay open.
    if (runtime === "workerd") await send("listen", { name: "left", hold: 1 });
    await expect.poll(() => fixture.rest.server.streams.count, { message: "a stream is still open" }).toBe(0);
  });

  test("cleanup is passed to waitUntil", async () => {
    const lock = fixture.rest.fresh();
    const when = (command: string[]) => lock.about(command) && !isRelease(command);
    fixture.rest.server.faults.next("stall", { executed: true, when });
    const options = { wait: 0, ttl: "10m", commandTimeout: 1000 };
    expect((await send("hold", { name: lock.name, options, waitUntil: true })).error?.code).toBe("BACKEND");
    if (runtime === "workerd") await fixture.free(lock);
    expect(await fixture.rest.holder(lock)).toBeNull();
  });
});
