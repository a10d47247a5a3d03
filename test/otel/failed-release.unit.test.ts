import { subscribe, unsubscribe } from "node:diagnostics_channel";
import { expect, onTestFinished, test } from "vitest";
import { diagnostics } from "../../src/diagnostics.ts";
import { DOWN } from "../support/virtual/faults-and-timing.ts";
import { virtualLocks } from "../support/virtual/locks.ts";
import type { Wire } from "../support/virtual/wire.ts";
import { watching, withOpenTelemetry } from "./watching.ts";

withOpenTelemetry();

function startOutage(network: Wire): void {
  network.treat = () => DOWN;
}

test("the hold span of a request has its failed release", async () => {
  const { traced, clock, network, span } = watching();

  await clock.runUntilSettled(traced.request("x", () => startOutage(network)));

  const { attributes, events } = span("holdfast.hold");
  expect(attributes["holdfast.outcome"]).toBe("not released");
  expect(events).toMatchObject([{ name: "holdfast.failed", attributes: { "holdfast.operation": "release" } }]);
});

test("holdfast.failures counts a failed release when its call returns, and not again", async () => {
  const { traced, clock, network, points } = watching();
  const readFailures = async () => (await points()).filter(({ name }) => name === "holdfast.failures");

  await clock.runUntilSettled(traced.request("x", () => startOutage(network)));
  expect(await readFailures()).toMatchObject([{ value: 1 }]);

  await clock.advance("1m");
  expect(await readFailures()).toMatchObject([{ value: 1 }]);
});

test("the diagnostics channel has a failed release when its call returns", async () => {
  const { locks, clock, network } = virtualLocks({ onEvent: diagnostics() });
  const messages: unknown[] = [];
  const record = (message: unknown) => void messages.push(message);
  subscribe("holdfast:failed", record);
  onTestFinished(() => void unsubscribe("holdfast:failed", record));

  await clock.runUntilSettled(locks.request("x", () => startOutage(network)));

  expect(messages).toMatchObject([{ name: "x", during: "release" }]);
});

test.for(["x", "x,y"])("a disposed lease's span ends as released after the outage: %s", async (list) => {
  const { traced, clock, network, span } = watching();
  const names = list.split(",");
  const lease = await traced.acquire(names);
  startOutage(network);

  await clock.runUntilSettled(Promise.resolve(lease[Symbol.asyncDispose]()));
  network.treat = () => undefined;
  await clock.advance("20s");

  const { attributes, events } = span("holdfast.hold");
  expect(attributes["holdfast.outcome"]).toBe("released");
  expect(events.map(({ name }) => name)).toEqual(names.map(() => "holdfast.failed"));
});
