import { type MemoryTransport, memory } from "../../../adapters/memory.ts";
import { isLockError, type LockEvent, type Transport } from "../../../src/index.ts";
import { type VirtualClock, virtualClock } from "../../../src/testing/virtual-clock.ts";

/** The prefixes of a lock's auxiliary keys. */
export const AUXILIARY: readonly string[] = ["fence.7t5:", "queue.b0v5:", "result.qdb:", "shared.nla:"];

/** Every distinct script that was sent. The library has a fixed set, and never builds a script from its input. */
const scripts = new Set<string>();
const MOST_SCRIPTS = 30;

/** A request as the transport received it. */
export interface Sent {
  script: string | undefined;
  keys: string[];
  args: string[];
}

/** An in-memory backend on a virtual clock that records every request. */
export interface Watched {
  clock: VirtualClock;
  store: MemoryTransport;
  sent: Sent[];
  transport: Transport;
  events: LockEvent[];
}

export function watched(through: (store: Transport) => Transport = (store) => store): Watched {
  const clock = virtualClock();
  const store = memory({ clock });
  const sent: Sent[] = [];
  const inner = through(store);
  const transport: Transport = {
    set(key, value, options) {
      sent.push({ script: undefined, keys: [key], args: [value] });
      return inner.set(key, value, options);
    },
    eval(script, keys, args) {
      sent.push({ script, keys, args });
      return inner.eval(script, keys, args);
    },
  };
  return { clock, store, sent, transport, events: [] };
}

/** Throws if a request has a generated script, a key outside the prefix or an argument that is not a string. */
export function assertInside({ sent }: Watched, prefix: string): void {
  for (const { script, keys, args } of sent) {
    if (script !== undefined && scripts.add(script).size > MOST_SCRIPTS) throw new Error(`one more script: ${script}`);
    for (const key of keys) {
      if (!["", ...AUXILIARY].some((auxiliary) => key.startsWith(auxiliary + prefix)))
        throw new Error(`a key outside: ${key}`);
    }
    for (const arg of args) if (typeof arg !== "string") throw new Error(`an argument that is no text: ${String(arg)}`);
  }
}

export type Ending<T> = { value: T; error?: undefined } | { value?: undefined; error: Error };

/** Runs a call and returns its value or error. Throws if it exceeds `limit` ms or fails with a code not in `codes`. */
export async function ending<T>(
  { clock }: Watched,
  limit: number,
  call: () => T | Promise<T>,
  ...codes: string[]
): Promise<Ending<T>> {
  const began = clock.monotonic();
  const settled = clock.runUntilSettled((async () => call())());
  const end = await settled.then(
    (value): Ending<T> => ({ value: value as T }),
    (error: Error): Ending<T> => ({ error }),
  );
  const lasted = clock.monotonic() - began;
  if (lasted > limit) throw new Error(`took ${lasted} ms, not ${limit}`);
  if (!end.error) return end;
  if (!isLockError(end.error)) throw new Error("not an error of the library", { cause: end.error });
  if (!codes.includes(end.error.code)) throw new Error("not an error to expect here", { cause: end.error });
  return end;
}

/** Collects every string in a value, including the causes and stacks of errors. */
export function texts(value: unknown, seen: Set<unknown> = new Set()): string {
  if (typeof value === "string") return value;
  if (typeof value !== "object" || value === null || seen.has(value)) return "";
  seen.add(value);
  return Reflect.ownKeys(value)
    .map((key) => `${String(key)} ${texts((value as Record<PropertyKey, unknown>)[key], seen)}`)
    .join("\n");
}
