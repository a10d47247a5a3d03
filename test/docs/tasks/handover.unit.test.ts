/** Runs the recipes of Hand over a lock, in which one process acquires a lock and another releases it. */
import { describe, expect, test } from "vitest";
import { sampleBody } from "../../support/docs/samples.ts";
import { MINUTE, service } from "../../support/docs/service.ts";
import { SimulatedApp } from "../../support/docs/simulated-app.ts";

const PAGE = "docs/tasks/handover.md";

async function ownersOfSeats(app: SimulatedApp): Promise<unknown[]> {
  const ownerOf = async (seat: string) =>
    (await app.run(`return (await locks.query("${seat}")).holders[0]?.owner;`)).value;
  return [await ownerOf("seat:14C"), await ownerOf("seat:14D")];
}

describe("releasing by ID", () => {
  const placeOrder = sampleBody(PAGE, "locks.acquire([");
  const cancel = sampleBody(PAGE, "locks.forceRelease(");

  test("the reservation survives a deploy, and another process can cancel it", async () => {
    const app = new SimulatedApp();
    (await app.run(placeOrder)).close();
    await app.clock.advance(14 * MINUTE);
    expect(await ownersOfSeats(app)).toEqual(["order-81", "order-81"]);
    await app.run(cancel);
    expect(await ownersOfSeats(app)).toEqual([undefined, undefined]);
  });

  test("a cancellation by another process is not reported as a lost lock", async () => {
    const app = new SimulatedApp();
    await app.run(placeOrder);
    await app.run(cancel, {}, 20 * MINUTE);
    expect(app.events).toEqual(["acquired", "acquired"]);
  });

  test("an order whose second seat is taken fails immediately, and leaves the first free", async () => {
    const app = new SimulatedApp();
    await app.run('await locks.acquire("seat:14D", { owner: "other", ttl: "15m" });');

    const order = await app.run(placeOrder, {}, 1);

    expect(order.state).toMatchObject({ code: "TIMEOUT" });
    expect(await ownersOfSeats(app)).toEqual([undefined, "other"]);
  });

  test("an order outlasts a brief outage", async () => {
    const app = new SimulatedApp();
    app.outage(3000, "fail");

    await app.run(placeOrder, {}, MINUTE);

    expect(await ownersOfSeats(app)).toEqual(["order-81", "order-81"]);
  });

  test("an order fails promptly in a long outage", async () => {
    const app = new SimulatedApp();
    app.outage(10 * MINUTE, "fail");

    const order = await app.run(placeOrder, {}, MINUTE);

    expect(order.state).toMatchObject({ code: "BACKEND" });
  });

  test("a repeated order fails without canceling its reservation", async () => {
    const app = new SimulatedApp();
    await app.run(placeOrder);
    expect((await app.run(placeOrder, {}, MINUTE)).state).toMatchObject({ code: "TIMEOUT" });
    expect(await ownersOfSeats(app)).toEqual(["order-81", "order-81"]);
  });

  test("of two orders that list the seats in opposite order, one gets both without waiting", async () => {
    const app = new SimulatedApp();
    const reversed = placeOrder.replace('"seat:14C", "seat:14D"', '"seat:14D", "seat:14C"');
    app.start(1, placeOrder, () => ({}));
    await app.run(reversed.replace("order-81", "order-82"));
    expect(await ownersOfSeats(app)).toEqual(["order-81", "order-81"]);
  });

  test("a late cancellation leaves another order's reservation alone", async () => {
    const app = new SimulatedApp();
    await app.run(placeOrder, {}, 16 * MINUTE);
    await app.run(placeOrder.replace("order-81", "order-82"));
    await app.run(cancel);
    expect(await ownersOfSeats(app)).toEqual(["order-82", "order-82"]);
  });
});

describe("a lock across requests", () => {
  /** Each request runs in a new process, which is then deployed. */
  const send = (app: SimulatedApp, call: string, session: object, ms?: number) =>
    app.run(`${sampleBody("draft-lock.ts")} await ${call}; await closeLocks();`, { session }, ms);

  test("outlives the deploys between its requests", async () => {
    const app = new SimulatedApp();
    const session = {};
    const isHeld = async () => (await app.run('return (await locks.query("draft:7")).held;')).value;

    await send(app, "startEditing(session, 7)", session, 1.5 * MINUTE);
    await send(app, "keepEditing(session, 7)", session, 1.5 * MINUTE);
    expect(await isHeld()).toBe(true);

    await send(app, "stopEditing(session, 7)", session);
    expect(await isHeld()).toBe(false);
  });

  test("is not taken for that of another draft in the same session", async () => {
    const app = new SimulatedApp();
    const session = {};
    await send(app, "startEditing(session, 7)", session, 3 * MINUTE);
    await send(app, "startEditing(session, 8)", session);
    await send(app, "startEditing(session, 7)", {});

    expect((await send(app, "keepEditing(session, 7)", session)).state).toMatchObject({ code: "LOST" });
    expect((await send(app, "keepEditing(session, 8)", session)).state).toBe("ended");
  });

  test("cannot be kept or released by an earlier editor, or by a user who never had it", async () => {
    const app = new SimulatedApp();
    const [earlier, current] = [{}, {}];
    await send(app, "startEditing(session, 7)", earlier, 3 * MINUTE);
    await send(app, "startEditing(session, 7)", current);

    expect((await send(app, "keepEditing(session, 7)", earlier)).state).toMatchObject({ code: "LOST" });
    expect((await send(app, "keepEditing(session, 7)", {})).state).toBeInstanceOf(Error);
    await send(app, "stopEditing(session, 7)", earlier);
    expect((await send(app, "keepEditing(session, 7)", current)).state).toBe("ended");
  });
});

test("the receiver of a lease renews it beyond its TTL, and releases it", async () => {
  const app = new SimulatedApp();
  const report = service(app, { ms: 8 * MINUTE });

  const receiver = await app.run(sampleBody(PAGE, "JSON.parse(message)"), { sendReport: report.call }, 9 * MINUTE);

  expect(receiver.state).toBe("ended");
  expect((await app.run('return (await locks.query("report")).held;')).value).toBe(false);
});
