import { expect, test, vi } from "vitest";
import { lead } from "../../src/leader.ts";
import { rejection } from "../support/outcome.ts";
import { virtualLocks } from "../support/virtual/locks.ts";
import { BLACK_HOLE } from "../support/virtual/wire.ts";

const callback = () => {};
const service = { start() {}, stop() {} };

test.each([
  ["an option that would end the wait", ["x", { skipIfHeld: true }, callback], "skipIfHeld"],
  ["options after the callback", ["x", callback, {}], "Options go before"],
  ["a missing callback", ["x", {}], "callback"],
  ["a missing name", [callback], "callback"],
  ["a service without stop", ["x", { start() {} }], "stop()"],
  ["a service without start", ["x", {}, { stop() {} }], "start()"],
  ["options after the service", ["x", service, { ttl: "1m" }], "Options go before"],
  ["options inside the service", ["x", { ttl: "1m", ...service }], "{ ttl }"],
  ["an onError that is no function", ["x", { onError: "log" }, callback], "onError"],
  ["a pollInterval of 0", ["x", { pollInterval: 0 }, callback], "pollInterval"],
  ["a pollInterval that may be in seconds", ["x", { pollInterval: 60 }, callback], '"60s"'],
  ["an invalid commandTimeout", ["x", { commandTimeout: "soon" }, callback], "commandTimeout"],
  ["maxHold", ["x", { maxHold: Infinity }, callback], "without a time limit"],
  ["wait", ["x", { wait: Infinity }, callback], "without a time limit"],
  ["maxOutage", ["x", { maxOutage: Infinity }, callback], "without a time limit"],
])("rejects %s before any request", async (_, args, hint) => {
  const { locks, network } = virtualLocks();

  const error = await rejection(Reflect.apply(lead, undefined, [locks, ...args]));

  expect(error).toMatchObject({ code: "OPTIONS", message: expect.stringContaining(hint) });
  expect(network.calls).toEqual([]);
});

test("commandTimeout decides when a lost request is repeated", async () => {
  const { locks, clock, network } = virtualLocks();
  const onElected = vi.fn();
  network.treat = () => BLACK_HOLE;
  void lead(locks, "x", { commandTimeout: "1s" }, onElected);
  await clock.advance(900);

  network.treat = () => undefined;
  await clock.advance(500);

  expect(onElected).toHaveBeenCalledOnce();
});
