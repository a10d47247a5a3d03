import { onTestFinished } from "vitest";
import { createLocks, type Locks, type LocksOptions, type Transport } from "../../../../src/index.ts";

export type Run = (text: string, values: string[]) => Promise<unknown>;

/** Locks whose time limits a busy machine does not reach. They are closed when the test ends. */
export function patientLocks(store: Transport, options?: LocksOptions): Locks {
  const locks = createLocks(store, { ttl: "5m", wait: "1m", commandTimeout: "30s", renew: false, ...options });
  onTestFinished(() => locks.close({ grace: 0 }));
  return locks;
}

/** Records the statements of a client, and lets a test act before each of them. Sweeps are random, so it ignores them. */
export class Interceptor {
  readonly #run: Run;
  #before: (count: number, text: string) => unknown = () => {};
  statements: string[] = [];

  constructor(run: Run) {
    this.#run = run;
  }

  /** Forgets the recorded statements. `before` gets the number of each further statement, counting from 1. */
  reset(before: (count: number, text: string) => unknown = () => {}): void {
    this.statements = [];
    this.#before = before;
  }

  get writes(): number {
    return this.statements.filter((text) => text.includes("AS outcome")).length;
  }

  readonly query: Run = async (text, values) => {
    if (!text.startsWith("DELETE")) await this.#before(this.statements.push(text), text);
    return this.#run(text, values);
  };
}
