// A random program whose callbacks throw, or call back into the library. No two of its leases may overlap, and it must
// end without an unhandled rejection or a leftover timer or lock. All times are in milliseconds.
import * as fc from "fast-check";

export const TTL = 6000;
export const COMMAND_TIMEOUT = 500;

const CALL_KINDS = ["plain", "shared", "multi-key", "acquire", "lead", "service", "singleFlight", "respond"] as const;

/** Where the library runs the application's code. `start` and `work` are the start and the middle of any work. */
const HOOKS = ["abort", "start", "work", "stop", "retry", "keep", "accept"] as const;
const EVENT_HOOKS = ["waiting", "acquired", "renewed", "released", "lost", "failed"] as const;

/** `force` and `stall` are there to make a lease end unexpectedly. */
const ACTIONS = ["release", "close", "verify", "extend", "handOver", "acquire", "throw", "force", "stall"] as const;

export type CallKind = (typeof CALL_KINDS)[number];
export type Hook = (typeof HOOKS)[number] | `on ${string}`;
export type Action = (typeof ACTIONS)[number];

export interface Call {
  kind: CallKind;
  at: number;
  workTime: number;
}

/** One `createLocks` instance. It ends with `close`, unless a reaction calls that first. */
export interface Instance {
  calls: Call[];
  reactions: { hook: Hook; actions: Action[] }[];
  closeAt: number;
  grace: number;
}

export interface Program {
  backend: "pub/sub" | "polling" | "quorum";
  latency: number;
  outage: { at: number; duration: number; isSilent: boolean } | undefined;
  instances: Instance[];
}

/** The few values make things happen at the same moment, and fall before, at and after the first renewal. */
const time = fc.constantFrom(0, 10, 300, 1000, TTL / 3, 3000);

// An abort listener runs in the middle of most transitions, and `release` and `close` start new ones.
const hook = fc.oneof(
  fc.constant<Hook>("abort"),
  fc.constantFrom<Hook>(...HOOKS),
  fc.constantFrom(...EVENT_HOOKS).map((type): Hook => `on ${type}`),
);
const action = fc.oneof(
  { weight: 1, arbitrary: fc.constantFrom<Action>("release", "close") },
  { weight: 2, arbitrary: fc.constantFrom(...ACTIONS) },
);

const instance: fc.Arbitrary<Instance> = fc.record({
  calls: fc.array(fc.record({ kind: fc.constantFrom(...CALL_KINDS), at: time, workTime: time }), {
    minLength: 1,
    maxLength: 3,
  }),
  reactions: fc.array(fc.record({ hook, actions: fc.array(action, { minLength: 1, maxLength: 2 }) }), {
    minLength: 2,
    maxLength: 6,
  }),
  closeAt: fc.constantFrom(10, 300, 1000, 2500, 4000, 2 * TTL),
  grace: fc.constantFrom(0, 100, 5000, 5000),
});

const outage = fc.record({ at: time, duration: fc.constantFrom(300, 2000, 3 * TTL), isSilent: fc.boolean() });

export const program: fc.Arbitrary<Program> = fc.record({
  backend: fc.constantFrom("pub/sub", "polling", "quorum"),
  latency: fc.constantFrom(0, 5),
  outage: fc.option(outage, { nil: undefined, freq: 2 }),
  instances: fc.array(instance, { minLength: 1, maxLength: 2 }),
});
