// The child process of the experiment. It increments counters in its parent, each under a lock.
import { setTimeout as sleep } from "node:timers/promises";

/** Longer than any hold, so that no lock expires under its holder. */
export const TTL = 30_000;

export interface Setup {
  sentinelPort: number;
  replicas: number;
  /** The names of the locks, by contender. */
  locks: Record<string, string[]>;
}

/** A message to the parent, which responds with the lock and a value. The response to `idle` starts a cycle. */
export interface Call {
  lock: string;
  action: "idle" | "read" | "write";
  value?: number;
}

/** Connects a lock library through Sentinel. Resolves to a function that acquires a lock and returns its release. */
export type Locker = (setup: Setup) => Promise<(name: string) => Promise<() => Promise<unknown>>>;

export async function runWorker(lockers: Record<string, Locker>): Promise<void> {
  const setup: Setup = JSON.parse(process.argv[2] as string);
  const pending = new Map<string, (value: number) => void>();
  process.on("message", ({ lock, value }: Required<Call>) => pending.get(lock)?.(value));
  process.on("disconnect", () => process.exit());

  function call(message: Call): Promise<number> {
    process.send?.(message);
    return new Promise((resolve) => pending.set(message.lock, resolve));
  }

  async function increment(lock: string, acquire: Awaited<ReturnType<Locker>>): Promise<never> {
    for (;;) {
      await call({ lock, action: "idle" });
      let release: (() => Promise<unknown>) | undefined;
      // Some libraries give up when their connection drops, and an application would try again.
      while (!release) release = await acquire(lock).catch(() => sleep(100, undefined));
      const value = await call({ lock, action: "read" });
      await sleep(2);
      await call({ lock, action: "write", value: value + 1 });
      // Some libraries throw if the lock was lost.
      await release().catch(() => {});
    }
  }

  for (const [contender, locks] of Object.entries(setup.locks)) {
    const acquire = await (lockers[contender] as Locker)(setup);
    for (const lock of locks) void increment(lock, acquire);
  }
}
