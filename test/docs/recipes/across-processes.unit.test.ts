/** Runs the recipes of docs/patterns.md in which one process acquires a lock and another releases it. */
import { describe, expect, test } from "vitest";
import { sampleBody } from "../../support/docs/samples.ts";
import { SimulatedApp } from "../../support/docs/simulated-app.ts";
import { HANGS, MINUTE, REJECTED, type Reply, service } from "./service.ts";

const PAGE = "docs/patterns.md";

const isHeld = async (app: SimulatedApp, name: string) =>
  (await app.run(`return (await locks.query("${name}")).held;`)).value;

/** Splits an example before the line that contains `part`. */
function halvesOf(sample: string, part: string): [string, string] {
  const at = sample.lastIndexOf("\n", sample.indexOf(part));
  return [sample.slice(0, at), sample.slice(at)];
}

describe("handing over a lease", () => {
  const handler = `const lease = await locks.acquire("video:9", { ttl: "5m" });
    const message = JSON.stringify(lease.handOver());`;
  const worker = `await using restored = locks.restore(JSON.parse(message), { renew: true, maxHold: "2h" });
    if (!(await restored.verify())) throw new Error("The lock was lost");
    await encodeVideo({ signal: restored.signal });`;

  async function setUp(...replies: Reply[]) {
    const app = new SimulatedApp();
    const encoder = service(app, ...replies);
    const sender = await app.run(`${handler}return message;`);
    const deliver = (ms?: number) => app.run(worker, { message: sender.value, encodeVideo: encoder.call }, ms);
    return { app, encoder, sender, deliver };
  }

  test("an encoder that hangs keeps the lock until maxHold", async () => {
    const { app, deliver } = await setUp(HANGS);
    const job = await deliver(119 * MINUTE);
    expect(await isHeld(app, "video:9")).toBe(true);
    await app.clock.advance(MINUTE);
    expect([job.state, await isHeld(app, "video:9")]).toMatchObject([{ code: "LOST" }, false]);
  });

  test("a failure that is not thrown releases the lock like a success", async () => {
    const { app, deliver } = await setUp(REJECTED);
    expect([(await deliver()).state, await isHeld(app, "video:9")]).toEqual(["ended", false]);
  });

  test("the lock survives a deploy of the sender", async () => {
    const { app, sender, deliver } = await setUp();
    sender.close();
    await app.clock.advance(MINUTE);
    expect((await deliver()).state).toBe("ended");
  });

  test("after a deploy of the worker, a retry finds the lock released", async () => {
    const { app, encoder, deliver } = await setUp({ ms: 10 * MINUTE });
    (await deliver()).close();
    await app.clock.advance(1000);
    expect((await deliver()).state).toEqual(new Error("The lock was lost"));
    expect(encoder.calls).toHaveLength(1);
  });

  test("a message that is delivered twice gives two workers the same lease", async () => {
    const { encoder, deliver } = await setUp({ ms: 10 * MINUTE });
    await deliver();
    await deliver();
    expect(encoder.mostAtOnce).toBe(2);
  });
});

describe("releasing by ID", () => {
  const [placeOrder, cancel] = halvesOf(sampleBody(PAGE, "seat:14C"), "locks.forceRelease(");

  test("the reservation survives a deploy, and another process can cancel it", async () => {
    const app = new SimulatedApp();
    (await app.run(placeOrder)).close();
    await app.clock.advance(14 * MINUTE);
    expect(await isHeld(app, "seat:14C")).toBe(true);
    await app.run(cancel);
    expect(await isHeld(app, "seat:14C")).toBe(false);
  });

  test("a cancellation by another process is not reported as a lost lock", async () => {
    const app = new SimulatedApp();
    await app.run(placeOrder);
    await app.run(cancel, {}, 20 * MINUTE);
    expect(app.events).toEqual(["acquired"]);
  });

  test("a late cancellation leaves another order's reservation alone", async () => {
    const app = new SimulatedApp();
    await app.run(placeOrder, {}, 16 * MINUTE);
    await app.run(placeOrder.replace("order-81", "order-82"));
    await app.run(cancel);
    expect(await isHeld(app, "seat:14C")).toBe(true);
  });
});
