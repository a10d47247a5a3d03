import { onTestFinished, vi } from "vitest";
import type { NamedObject } from "../../../adapters/durable-object/object.ts";
import type { ObjectState, Socket } from "../../../adapters/durable-object/platform.ts";
import {
  type DurableObjectOptions,
  durableObject,
  LocksObject,
  type LocksResponse,
} from "../../../adapters/durable-object.ts";
import { createLocks, type Locks, type Timer, type Transport } from "../../../src/index.ts";
import { type VirtualClock, virtualClock } from "../../../src/testing/virtual-clock.ts";
import { sleep } from "./faults-and-timing.ts";

/** One version's object and adapter. */
interface Build {
  LocksObject: typeof LocksObject;
  durableObject: typeof durableObject;
}

const THIS_BUILD: Build = { LocksObject, durableObject };

/** The real adapter and the real object of one lock, on a simulated platform where a round trip takes 2 ms. */
export interface VirtualObject {
  clock: VirtualClock;
  /** One invocation of a Worker. `sent` lists the operations that it has sent to the object. */
  invocation(options?: DurableObjectOptions): { locks: Locks; sent: string[] };
  /** The transport of such an invocation. */
  connect(options?: DurableObjectOptions, build?: Build): { transport: Transport; sent: string[] };
  /** Restarts the object on the same storage. */
  deploy(build: Build): Promise<void>;
  /** The object's next transactions throw these errors. */
  storageErrors: Error[];
  /** The object's storage. */
  entries: Map<string, unknown>;
  /** What the platform passes to the object. */
  state: ObjectState;
  hasAlarm(): boolean;
}

export function virtualObject(firstBuild: Build = THIS_BUILD): VirtualObject {
  const clock = virtualClock();
  // The object reads the platform's clock.
  const now = vi.spyOn(Date, "now").mockImplementation(() => clock.now());
  onTestFinished(() => now.mockRestore());

  const entries = new Map<string, unknown>();
  const channels = new Map<Socket, string>();
  const storageErrors: Error[] = [];
  let alarm: { at: number; timer: Timer } | undefined;
  let starting: Promise<unknown> | undefined;

  function cancelAlarm(): void {
    alarm?.timer.cancel();
    alarm = undefined;
  }

  function fireAlarm(): void {
    alarm = undefined;
    void object.alarm();
  }

  const state: ObjectState = {
    storage: {
      kv: {
        get: (key) => entries.get(key),
        put: (key, value) => void entries.set(key, value),
        delete: (key) => entries.delete(key),
        list: () => entries,
      },
      transactionSync(run) {
        const error = storageErrors.shift();
        if (error) throw error;
        return run();
      },
      getAlarm: async () => alarm?.at ?? null,
      async setAlarm(at) {
        cancelAlarm();
        alarm = { at, timer: clock.timer(at - clock.now(), fireAlarm) };
      },
      deleteAlarm: async () => cancelAlarm(),
      deleteAll: async () => entries.clear(),
    },
    blockConcurrencyWhile: (run) => {
      const started = run();
      starting = started;
      return started;
    },
    acceptWebSocket() {},
    getWebSockets: (tag) => [...channels].filter(([, channel]) => channel === tag).map(([socket]) => socket),
  };

  const startObject = (build: Build) => new build.LocksObject(state) as NamedObject;
  let object = startObject(firstBuild);

  async function deploy(build: Build): Promise<void> {
    object = startObject(build);
    await starting;
  }

  /** Replaces the object's own route, because Node.js has no `WebSocketPair`. One socket serves as both ends. */
  function listen(channel: string): LocksResponse {
    const events = new EventTarget();
    const socket: Socket = {
      readyState: 1,
      accept() {},
      send: (data) => void clock.timer(1, () => events.dispatchEvent(new MessageEvent("message", { data }))),
      close: () => void channels.delete(socket),
      addEventListener: (type, listener) => events.addEventListener(type, (event) => listener(event as MessageEvent)),
    };
    channels.set(socket, channel);
    return { status: 101, json: async () => null, webSocket: socket };
  }

  function connect(options?: DurableObjectOptions, build: Build = THIS_BUILD) {
    const sent: string[] = [];
    async function fetch(url: string, { body = "" }: { body?: string } = {}): Promise<LocksResponse> {
      const { pathname, searchParams } = new URL(url);
      sent.push(pathname.slice(1));
      await sleep(clock, 1);
      const channel = searchParams.get("channel");
      const request = { url, json: async () => JSON.parse(body) };
      // The Worker gets a copy of an exception, which need not have its properties.
      const copyError = ({ message }: Error) => Promise.reject(new Error(message));
      const response = channel ? listen(channel) : await object.fetch(request).catch(copyError);
      await sleep(clock, 1);
      return response as LocksResponse;
    }
    return { sent, transport: build.durableObject({ idFromName: () => ({}), get: () => ({ fetch }) }, options) };
  }

  function invocation(options?: DurableObjectOptions) {
    const { sent, transport } = connect(options);
    return { sent, locks: createLocks(transport, { clock, wait: "1m" }) };
  }

  return { clock, invocation, connect, deploy, storageErrors, entries, state, hasAlarm: () => alarm !== undefined };
}
