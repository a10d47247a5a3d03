import { channel, subscribe, unsubscribe } from "node:diagnostics_channel";
import { afterEach, expect, test, vi } from "vitest";
import { diagnostics } from "../../src/diagnostics.ts";
import { EVENT_TYPES, triggerEveryEvent } from "../support/virtual/every-event.ts";

afterEach(() => vi.restoreAllMocks());

test("each event is published unchanged on the channel for its type", async () => {
  const published: [string | symbol, unknown][] = [];
  const listener = (message: unknown, name: string | symbol) => void published.push([name, message]);
  for (const type of EVENT_TYPES) subscribe(`holdfast:${type}`, listener);
  const events = await triggerEveryEvent(diagnostics());
  for (const type of EVENT_TYPES) unsubscribe(`holdfast:${type}`, listener);
  expect(published).toEqual(events.map((event) => [`holdfast:${event.type}`, event]));
  for (const [index, [, message]] of published.entries()) expect(message).toBe(events[index]);
});

test("nothing is published to a channel without subscribers", async () => {
  const listener = () => {};
  subscribe("holdfast:lost", listener);
  const publish = vi.spyOn(Object.getPrototypeOf(channel("holdfast:acquired")), "publish");
  const toLost = vi.spyOn(channel("holdfast:lost"), "publish");
  await triggerEveryEvent(diagnostics());
  unsubscribe("holdfast:lost", listener);
  expect(toLost).toHaveBeenCalledTimes(1);
  expect(publish.mock.contexts).not.toContain(channel("holdfast:acquired"));
});

test("without node:diagnostics_channel nothing is published, and the module is looked up only once", async () => {
  const lookUp = vi.spyOn(process, "getBuiltinModule").mockReturnValue(undefined);
  const publish = diagnostics();
  expect(lookUp).not.toHaveBeenCalled();
  await triggerEveryEvent(publish);
  expect(lookUp.mock.calls).toEqual([["node:diagnostics_channel"]]);
});

test("the module can be passed explicitly, as documented, if the runtime cannot look it up", async () => {
  vi.spyOn(process, "getBuiltinModule").mockReturnValue(undefined);
  const published: unknown[] = [];
  const listener = (message: unknown) => void published.push(message);
  subscribe("holdfast:lost", listener);
  const events = await triggerEveryEvent(diagnostics(await import("node:diagnostics_channel")));
  unsubscribe("holdfast:lost", listener);
  expect(published).toEqual(events.filter(({ type }) => type === "lost"));
});

test("the handler does nothing if the lookup throws, as in the Edge runtime of Next.js", async () => {
  const events = await triggerEveryEvent(() => {});
  vi.spyOn(process, "getBuiltinModule").mockImplementation(() => {
    throw new Error("not supported");
  });

  expect(() => events.forEach(diagnostics())).not.toThrow();
});
