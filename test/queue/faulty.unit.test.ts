import { describe, expect, test } from "vitest";
import type { Transport, Wakeups } from "../../src/index.ts";
import { faulty } from "../../src/testing.ts";

describe("pub/sub through faulty()", () => {
  function stage() {
    const listeners = new Set<(message: string) => void>();
    const wakeups: Wakeups = {
      async listen(_channel, onMessage) {
        listeners.add(onMessage);
        return () => void listeners.delete(onMessage);
      },
    };
    const transport: Transport = { set: async () => "OK", eval: async () => null, wakeups };
    const network = faulty(transport);
    const received: string[] = [];
    return {
      network,
      received,
      listeners,
      listen: () => (network.wakeups as Wakeups).listen("a", (message) => void received.push(message)),
      publish(message: string) {
        for (const onMessage of listeners) onMessage(message);
      },
    };
  }

  test("messages are forwarded, and wakeups is undefined if the wrapped adapter has none", async () => {
    const { listen, publish, received } = stage();
    const stop = await listen();
    publish("1");
    stop();
    publish("2");
    expect(received).toEqual(["1"]);
    expect(faulty({ set: async () => "OK", eval: async () => null }).wakeups).toBeUndefined();
  });

  test("lose drops a message, and delay holds it until clear() unless the listener has stopped", async () => {
    const { network, listen, publish, received } = stage();
    const stop = await listen();
    network.next("lose", { on: "message" });
    network.next("delay");
    for (const message of ["lost", "late", "in time"]) publish(message);
    expect(received).toEqual(["in time"]);
    network.clear();
    expect(received).toEqual(["in time", "late"]);

    network.next("delay", { times: Infinity });
    publish("too late");
    stop();
    network.clear();
    expect(received).toEqual(["in time", "late"]);
  });

  test("a listen that fails, hangs or loses its response leaves no listener, and its faults are separate from those of commands", async () => {
    const { network, listen, listeners } = stage();
    network.next("fail");
    (await listen())();
    await expect(network.eval("", [], [])).rejects.toThrow("connection refused");

    network.next("fail", { on: "listen" });
    expect(await network.eval("", [], [])).toBeNull();
    await expect(listen()).rejects.toThrow("connection refused");
    network.next("loseReply", { on: "listen" });
    await expect(listen()).rejects.toThrow("connection lost before the reply");
    network.next("hang", { on: "listen" });
    void listen();
    expect(listeners.size).toBe(0);
  });

  test.each([
    ["fail", { on: "message" }],
    ["lose", { on: "acquire" }],
    ["delay", { on: "listen" }],
  ] as const)("%s with %j is rejected", (fault, options) => {
    expect(() => stage().network.next(fault, options)).toThrow("lose and delay apply only to messages");
  });
});
