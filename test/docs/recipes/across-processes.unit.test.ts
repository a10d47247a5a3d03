/** Runs the recipe of docs/patterns.md in which one process acquires a lock and another releases it. */
import { describe, expect, test } from "vitest";
import { sampleBody } from "../../support/docs/samples.ts";
import { SimulatedApp } from "../../support/docs/simulated-app.ts";
import { MINUTE } from "./service.ts";

const PAGE = "docs/patterns.md";

const isHeld = async (app: SimulatedApp, name: string) =>
  (await app.run(`return (await locks.query("${name}")).held;`)).value;

/** Splits an example before the line that contains `part`. */
function halvesOf(sample: string, part: string): [string, string] {
  const at = sample.lastIndexOf("\n", sample.indexOf(part));
  return [sample.slice(0, at), sample.slice(at)];
}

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
