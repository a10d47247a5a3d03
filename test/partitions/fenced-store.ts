// The resource that the locks protect: a counter for each lock name, which follows the rules in docs/tasks/fencing.md. It
// lives in the process that injects the faults, so a client can reach it during any partition.
import type { Recorder } from "./journal.ts";

/** The holder that is reading or writing. */
export interface Access {
  id: string;
  fence: number;
  names: string[];
}

interface Row {
  fence: number;
  count: number;
  holderId?: string;
}

export class FencedStore {
  readonly #rows = new Map<string, Row>();
  readonly #record: Recorder;

  constructor(record: Recorder) {
    this.#record = record;
  }

  #row(name: string): Row {
    const row = this.#rows.get(name) ?? { fence: 0, count: 0 };
    this.#rows.set(name, row);
    return row;
  }

  /** Returns each counter. A read stores its fencing token too, so that a stale holder cannot write after it. */
  read({ id, fence, names }: Access): number[] {
    return names.map((name) => {
      const row = this.#row(name);
      if (fence >= row.fence) Object.assign(row, { fence, holderId: id });
      return row.count;
    });
  }

  /** Sets each counter to one more than the holder has read, unless its fencing token is stale. */
  increment({ id, fence, names }: Access, counts: number[]): void {
    for (const [index, name] of names.entries()) {
      const row = this.#row(name);
      const read = counts[index] as number;
      const isAccepted = fence >= row.fence;

      this.#record({ type: "write", id, name, isAccepted, read, found: row.count });
      if (isAccepted) Object.assign(row, { fence, count: read + 1 });
    }
  }

  lastHolder(name: string): { id: string | undefined; fence: number } {
    const { holderId, fence } = this.#row(name);
    return { id: holderId, fence };
  }
}
