import type { Transport } from "../index.ts";
import type { Quorum } from "../quorum.ts";

/** Sends a raw command and resolves to its reply: a string, an integer or `null`. On a cluster, route it by its key. */
export type Commands = (args: string[]) => Promise<unknown>;

/** Options for {@link conformance}. */
export interface ConformanceOptions {
  /**
   * The test function of your runner: `test` from Vitest, node:test or Bun, `Deno.test`, or your own. The tests can run
   * concurrently (`test.concurrent`). Allow each a minute, for slow machines. A test fails by rejecting.
   */
  test: (name: string, fn: () => Promise<void>) => unknown;
  /**
   * Creates the transport under test. It is called once when the first test starts, and a second time unless you pass
   * `other`. Close the clients yourself after all tests have finished.
   */
  transport: () => Transport | Promise<Transport>;
  /** Creates a second transport for the same backend, which may use a different client. @default `transport` */
  other?: (() => Transport | Promise<Transport>) | undefined;
  /** The prefix for every key. The suite appends a random part for each run. @default "conformance:" */
  prefix?: string | undefined;
  /**
   * Wraps a transport before it is passed to `createLocks`, as in `(one) => quorum([one], { maxTtl: 0 })`. Some tests
   * assume a single server, so they fail on a larger quorum.
   * @default the transport itself
   */
  compose?: ((transport: Transport) => Transport | Quorum) | undefined;
  /**
   * Only set this for a server that nothing else uses, because one test then sends SCRIPT FLUSH, which removes the
   * cached scripts of every application on the server. This function sends a raw command to the same backend, through
   * any client. It enables a few more tests, which check the keys' values and expiry, and recovery after the flush.
   * @default none
   */
  commands?: Commands | undefined;
  /**
   * The default for the `fair` option in all tests. The guarantees must hold with and without a wait queue, so run the
   * suite once with each value, except on a quorum, which has none. @default false
   */
  fair?: boolean | undefined;
}
