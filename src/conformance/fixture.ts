import type { Lease, Locks, LocksOptions, Transport } from "../index.ts";
import type { Quorum } from "../quorum.ts";
import { ok } from "./assert.ts";
import type { ConformanceOptions } from "./options.ts";

/** The fixture for one test. It has its own prefix, so tests can run concurrently and reuse lock names. */
export interface Fixture {
  readonly transport: Transport;
  /** A second transport for the same backend. */
  readonly otherTransport: Transport;
  readonly prefix: string;
  readonly isQuorum: boolean;
  /** Locks that use `transport`. */
  readonly locks: Locks;
  /** Locks that use `otherTransport`. */
  readonly otherLocks: Locks;
  /** Creates locks over a transport, and closes them when the test ends. */
  open(transport: Transport, options?: LocksOptions): Locks;
  /** Asserts that the lock can be acquired now, and releases it again. */
  assertFree(name: string, what: string): Promise<void>;
  /** Asserts that the lock cannot be acquired now. */
  assertTaken(name: string, what: string): Promise<void>;
  /** Deletes the key of a lock, as an application that does not use holdfast would. */
  remove(lease: Lease): Promise<void>;
}

/** Registers a test. */
export type Scenario = (name: string, run: (fixture: Fixture) => Promise<void>) => void;

/** Runs one test, and closes all locks that it created. */
export type FixtureRunner = (run: (fixture: Fixture) => Promise<void>) => Promise<void>;

/** Poll often to keep the tests fast, and use long timeouts to tolerate slow machines. Failures are not logged. */
const DEFAULTS: LocksOptions = {
  retry: { min: 10, max: 120 },
  wait: "1m",
  commandTimeout: "1m",
  onEvent() {},
};

/** The runner's tests share two transports, which the first one creates. */
export function createFixtureRunner(
  {
    transport: connect,
    other,
    prefix: base = "conformance:",
    compose = (one) => one,
    fair = false,
  }: ConformanceOptions,
  createLocks: (backend: Transport | Quorum, options: LocksOptions) => Locks,
): FixtureRunner {
  const getTransport = once(async () => connect());
  const getOtherTransport = once(async () => (other ?? connect)());
  // Workers cannot generate random values outside a request.
  const getRunId = once(() => Math.random().toString(36).slice(2));
  let count = 0;

  return async (run) => {
    const transport = await getTransport();
    const otherTransport = await getOtherTransport();
    const prefix = `${base}${getRunId()}:${++count}:`;

    const opened: Locks[] = [];
    function open(over: Transport, options?: LocksOptions): Locks {
      const locks = createLocks(compose(over), { ...DEFAULTS, prefix, fair, ...options });
      opened.push(locks);
      return locks;
    }
    const locks = open(transport);
    const otherLocks = open(otherTransport);

    try {
      const isQuorum = "majority" in compose(transport);
      await run({ transport, otherTransport, prefix, isQuorum, locks, otherLocks, open, ...createProbes(otherLocks) });
    } finally {
      await Promise.all(opened.map((each) => each.close()));
    }
  };
}

function createProbes(locks: Locks): Pick<Fixture, "assertFree" | "assertTaken" | "remove"> {
  return {
    async assertFree(name, what) {
      const lease = await locks.tryAcquire(name);
      ok(lease, `${what}: the lock ${JSON.stringify(name)} should be free, but is held`);
      await lease.release();
    },
    async assertTaken(name, what) {
      const lease = await locks.tryAcquire(name);
      ok(!lease, `${what}: the lock ${JSON.stringify(name)} should be held, but was acquired again`);
    },
    async remove({ name, token }) {
      // Without a fencing token, a release is a plain compare-and-delete.
      ok(await locks.restore({ name, token }, { fence: false }).release(), `the key of ${name} did not exist`);
    },
  };
}

export function once<T>(make: () => T): () => T {
  let made: { value: T } | undefined;
  return () => {
    made ??= { value: make() };
    return made.value;
  };
}
