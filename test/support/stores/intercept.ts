import { onTestFinished } from "vitest";
import { createLocks, type Locks, type LocksOptions, type Transport } from "../../../src/index.ts";

export type Run = (text: string, values: string[]) => Promise<unknown>;

/** Locks with timeouts that are long enough for a busy machine. They are closed when the test ends. */
export function patientLocks(store: Transport, options?: LocksOptions): Locks {
  const locks = createLocks(store, { ttl: "5m", wait: "1m", commandTimeout: "30s", renew: false, ...options });
  onTestFinished(() => locks.close({ grace: 0 }));
  return locks;
}

/** Records a client's statements, and lets a test act before each one. Ignores sweeps, because they are random. */
export class Interceptor {
  readonly #run: Run;
  #before: (count: number, text: string) => unknown = () => {};
  statements: string[] = [];

  constructor(run: Run) {
    this.#run = run;
  }

  /** Clears the recorded statements. `before` gets the 1-based number of each later statement. */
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
