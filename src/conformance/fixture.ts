import type { Lease, Locks, LocksOptions, Transport } from "../index.ts";
import { createLocks } from "../index.ts";
import type { Quorum } from "../quorum.ts";
import { ok } from "./assert.ts";

/** The fixture for one test. It has its own prefix, so tests can run concurrently and reuse lock names. */
export interface Fixture {
  readonly transport: Transport;
  /** A second transport for the same backend. */
  readonly otherTransport: Transport;
  readonly prefix: string;
  /**
   * The default for the `fair` option. With a wait queue, every grant gets a fencing token, even with `fence: false`.
   */
  readonly fair: boolean;
  /** Whether the locks use a quorum. */
  readonly isQuorum: boolean;
  /** Locks that use `transport`. */
  readonly locks: Locks;
  /** Locks that use `otherTransport`. */
  readonly otherLocks: Locks;
  /** Creates locks over a transport, usually a tapped one, and closes them when the test ends. */
  open(transport: Transport, options?: LocksOptions): Locks;
  /** Pass this as the `waitUntil` option to collect a call's background cleanup. */
  readonly waitUntil: (promise: Promise<unknown>) => void;
  /** Resolves when all cleanups collected so far have finished. */
  cleanedUp(): Promise<void>;
  /** Asserts that the lock can be acquired now, and releases it again. */
  assertFree(name: string, what: string): Promise<void>;
  /** Asserts that the lock cannot be acquired now. */
  assertTaken(name: string, what: string): Promise<void>;
  /** Deletes the key of a lock, as an application that does not use holdfast would. */
  remove(lease: Lease): Promise<void>;
}

/** Registers a test. */
export type Scenario = (name: string, run: (fixture: Fixture) => Promise<void>) => void;

/**
 * Registers a test that a slow machine may be unable to set up. If the test reports that with a function from `pace.ts`,
 * it runs again with the durations passed to `ms` multiplied by 3 and then by 9. Any other failure is final.
 */
export type TimedScenario = (
  name: string,
  run: (fixture: Fixture, ms: (normal: number) => number) => Promise<void>,
) => void;

/** Poll often to keep the tests fast, and use long timeouts to tolerate slow machines. Its faults are not logged. */
const DEFAULTS: LocksOptions = { retry: { min: 10, max: 120 }, wait: "1m", commandTimeout: "1m", onEvent() {} };

/** Runs one test, and closes all locks that it created. */
export async function runWithFixture(
  run: (fixture: Fixture) => Promise<void>,
  make: (transport: Transport) => Transport | Quorum,
  transport: Transport,
  otherTransport: Transport,
  prefix: string,
  fair: boolean,
): Promise<void> {
  const opened: Locks[] = [];
  const tasks: Promise<unknown>[] = [];
  const open = (over: Transport, options?: LocksOptions) => {
    const locks = createLocks(make(over), { ...DEFAULTS, prefix, fair, ...options });
    opened.push(locks);
    return locks;
  };
  const locks = open(transport);
  const otherLocks = open(otherTransport);

  try {
    await run({
      transport,
      otherTransport,
      prefix,
      fair,
      isQuorum: "majority" in make(transport),
      locks,
      otherLocks,
      open,
      waitUntil: (promise) => void tasks.push(promise),
      async cleanedUp() {
        await Promise.all(tasks);
      },
      async assertFree(name, what) {
        const lease = await otherLocks.tryAcquire(name);
        ok(lease, `${what}: the lock ${JSON.stringify(name)} should be free, but is held`);
        await lease.release();
      },
      async assertTaken(name, what) {
        const lease = await otherLocks.tryAcquire(name);
        ok(!lease, `${what}: the lock ${JSON.stringify(name)} should be held, but was acquired again`);
      },
      async remove({ name, token }) {
        // Without a fencing token, a release is a plain compare-and-delete.
        ok(await otherLocks.restore({ name, token }, { fence: false }).release(), `the key of ${name} did not exist`);
      },
    });
  } finally {
    await Promise.all(opened.map((each) => each.close()));
  }
}
