import { EventEmitter, once } from "node:events";
import {
  createLocks,
  type Lease,
  type LockEvent,
  type Locks,
  type LocksOptions,
  type Transport,
} from "../../../src/index.ts";
import { startTcpProxy, type TcpProxy } from "../../support/network/tcp-proxy.ts";
import { outcome } from "../../support/outcome.ts";
import type { Client, ClientOptions } from "./entries.ts";

/** One client behind its own proxy, and locks over it. */
export interface Fixture extends AsyncDisposable {
  locks: Locks;
  proxy: TcpProxy;
  closeClient(): Promise<unknown>;
  /** Makes this many concurrent calls, so that a pool opens up to as many connections. */
  warm(calls: number): Promise<void>;
  nextEvent(type: LockEvent["type"]): Promise<unknown>;
  /** Resolves at the next successful renewal, or rejects with the reason why the lease ended. */
  renewal(lease: Lease): Promise<void>;
  /** Whether the adapter has yet to settle a script for this lock. */
  isPending(name: string): boolean;
  /** Returns a function that returns all bytes that have reached the server since this call, as Latin-1. */
  record(): () => string;
}

export const times = <T>(length: number, work: (index: number) => Promise<T>): Promise<T[]> =>
  Promise.all(Array.from({ length }, (_, index) => work(index)));

export const uniquePrefix = (): string => `${crypto.randomUUID()}:`;

/** Makes the transport keep track of the scripts that it has not settled, with their lock key. */
function trackScripts(transport: Transport): Map<Promise<unknown>, string | undefined> {
  const pending = new Map<Promise<unknown>, string | undefined>();
  const send = transport.eval.bind(transport);
  transport.eval = (script, keys, ...rest) => {
    const response = send(script, keys, ...rest);
    pending.set(response, keys[0]);
    void outcome(response).then(() => pending.delete(response));
    return response;
  };
  return pending;
}

interface FixtureOptions extends ClientOptions {
  /** Whether connections are refused from the start, until the test calls `proxy.listen`. */
  startsDown?: boolean;
}

/** `options.url` is the address of the server itself. */
export async function openFixture(client: Client, options: FixtureOptions, defaults: LocksOptions): Promise<Fixture> {
  await using stack = new AsyncDisposableStack();
  const url = new URL(options.url);
  let recorded: Buffer[] | undefined;
  const proxy = await startTcpProxy(Number(url.port), url.hostname, (bytes, direction) => {
    if (direction === "requests") recorded?.push(bytes);
  });
  stack.defer(proxy.close);
  if (options.startsDown) await proxy.refuse();

  url.host = `127.0.0.1:${proxy.port}`;
  const connection = await client.open({ ...options, url: url.href });
  const closeClient = async () => connection.close();
  stack.defer(async () => void (await outcome(closeClient())));

  const pendingScripts = trackScripts(connection.transport);
  const events = new EventEmitter();
  const prefix = defaults.prefix ?? uniquePrefix();
  const locks = createLocks(connection.transport, { ...defaults, prefix, onEvent: ({ type }) => events.emit(type) });
  stack.defer(() => locks.close());
  // Otherwise a client would wait for its silent connections while it closes.
  stack.defer(proxy.cut);

  const opened = stack.move();
  return {
    locks,
    proxy,
    closeClient,
    async warm(calls) {
      const patient = locks.withOptions({ wait: "1m", commandTimeout: "30s" });
      await patient.request("warm", () => {});
      // Without latency, one connection could serve the calls in turn.
      proxy.delay(25);
      await times(calls, (index) => patient.request(`warm:${index}`, () => {}));
      proxy.delay(0);
    },
    nextEvent: (type) => once(events, type),
    async renewal({ signal }) {
      await outcome(once(events, "renewed", { signal }));
      signal.throwIfAborted();
    },
    isPending: (name) => [...pendingScripts.values()].includes(prefix + name),
    record() {
      const chunks: Buffer[] = [];
      recorded = chunks;
      return () => Buffer.concat(chunks).toString("latin1");
    },
    [Symbol.asyncDispose]: () => opened.disposeAsync(),
  };
}
