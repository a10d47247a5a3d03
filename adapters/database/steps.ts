import { Draft, type Step } from "./draft.ts";
import { isTooLarge } from "./errors.ts";
import { pause, type Table, TRIES } from "./table.ts";

/** How long steps wait for those before them, in milliseconds: a connection may hang. */
const PATIENCE = 1000;

type Replies = Promise<({ reply: unknown } | undefined)[]>;

/** The steps on one row that began while others were under way. */
interface Batch {
  steps: Step[];
  replies: Replies;
  hasBegun: boolean;
}

/** The one way to change a row: read it, run steps on the copy, and write it if its version is unchanged. */
export class Steps {
  readonly #table: Table;
  /** The last batch of each row. Absent in a Worker, where no request may wait for the promise of another. */
  readonly #batches: Map<string, Batch> | undefined;

  constructor(table: Table, sharesProcess: boolean) {
    this.#table = table;
    this.#batches = sharesProcess ? new Map() : undefined;
  }

  /** Steps of one process on one row share a read and a write: side by side all but one would have to begin anew. */
  async run(lock: string, step: Step): Promise<unknown> {
    const last = this.#batches?.get(lock);
    const batch = last && !last.hasBegun ? last : this.#open(lock, last);
    const at = batch.steps.push(step) - 1;
    const ran = await batch.replies.then(
      (replies) => replies[at],
      async (error) => {
        // Another step's result may have made the row too large.
        if (batch.steps.length === 1 || !isTooLarge(error)) throw error;
        return (await this.#apply(lock, [step]))[0];
      },
    );
    if (ran) return ran.reply;
    const hint = "Wait until that has ended, or end its connection";
    throw Object.assign(new Error("the holder is in a guarded transaction"), { hint });
  }

  #open(lock: string, last: Batch | undefined): Batch {
    const run = async (): Replies => {
      await (last && settled(last.replies));
      batch.hasBegun = true;
      try {
        return await this.#apply(lock, batch.steps);
      } finally {
        if (this.#batches?.get(lock) === batch) this.#batches.delete(lock);
      }
    };
    const batch: Batch = { steps: [], replies: run(), hasBegun: false };
    this.#batches?.set(lock, batch);
    return batch;
  }

  async #apply(lock: string, steps: Step[]): Replies {
    for (let tries = 0, refusals = 0; tries < TRIES; tries++) {
      const row = await this.#table.read(lock);
      const draft = new Draft(lock, row ?? { time: 0 });
      // One refusal may come from a grant that another caller is just writing.
      const mayGrant = refusals < 2;
      const replies = steps.map((step) => draft.run(step, { mayGrant }) ?? draft.runWithoutGrant(step));
      const change = draft.change(tries);
      if (!change) return replies;
      // Only a write makes the table: whoever is on call just wants to look.
      const outcome = await (row ? this.#table.write(lock, change) : this.#table.create());
      if (outcome === "written") return replies;
      refusals = outcome === "guarded" ? refusals + 1 : 0;
      if (refusals === 2 && (await this.#table.endFrozen(lock))) refusals = 0;
      if (tries) await pause(tries);
    }
    const hint =
      "Use several names, or fewer callers. Row level security on the table of the locks has this effect, too";
    throw Object.assign(new Error("other callers changed the row of this lock each time"), { hint });
  }
}

function settled(work: Promise<unknown>): Promise<void> {
  return new Promise((resolve) => {
    const timer = setTimeout(resolve, PATIENCE);
    const end = () => resolve(clearTimeout(timer));
    work.then(end, end);
  });
}
