import type { LocksOptions, Transport } from "../../../src/index.ts";
import { callsOf, startStopwatch } from "./inspect.ts";
import { type VirtualLocks, virtualLocks } from "./locks.ts";
import type { Call } from "./wire.ts";

interface TimedLocks extends VirtualLocks {
  /** The time since the locks were created, in milliseconds. */
  elapsed(): number;
  /** When each request of this kind was sent, in whole seconds. */
  secondsOf(command: Call["command"]): number[];
}

/** Like `virtualLocks`, on an adapter with this kind of connection, for tests of when requests are sent. */
export function createTimedLocks(connection?: Transport["connection"], options?: LocksOptions): TimedLocks {
  const fixture = virtualLocks(options);
  const { clock, network } = fixture;
  network.connection = connection;

  const startedAt = clock.monotonic();
  return {
    ...fixture,
    elapsed: startStopwatch(clock),
    secondsOf: (command) => callsOf(network, command).map(({ at }) => Math.floor((at - startedAt) / 1000)),
  };
}
