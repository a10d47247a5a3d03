import { Code, codeOf, isDenied } from "./errors.ts";

/** The part of a BSON timestamp that the adapter uses. */
export interface ClusterTime {
  greaterThan(other: ClusterTime): boolean;
}

/** How a server that has not reached a time responds: as a standalone server, by refusing it, or after waiting for it. */
const TIME_NOT_REACHED_CODES: readonly unknown[] = [Code.illegalOperation, Code.invalidOptions, Code.maxTimeExpired];

/**
 * Keeps reads from being older than the last confirmed write. Up to MongoDB 8.0, a majority read on a new primary can
 * otherwise miss it (SERVER-53813), and a held lock would look deleted.
 */
export class LastWrite {
  readonly #writeNothing: () => Promise<unknown>;
  /** Undefined before the first write, and on a standalone server. */
  #time: ClusterTime | undefined;
  /** How often the time was forgotten, and how many of those an empty write has made up for. */
  #timesForgotten = 0;
  #timesRecovered = 0;

  /** `writeNothing` sends a majority write that matches nothing, and reports it to `onConfirmed` like any other. */
  constructor(writeNothing: () => Promise<unknown>) {
    this.#writeNothing = writeNothing;
  }

  onConfirmed(time: ClusterTime | undefined): void {
    if (time && !this.#time?.greaterThan(time)) this.#time = time;
  }

  /** Runs a read, which must send the time that it is given as `afterClusterTime`. */
  async readAfter<Result>(read: (time: ClusterTime | undefined) => Promise<Result>): Promise<Result> {
    const time = await this.#currentTime();
    try {
      return await read(time);
    } catch (error) {
      if (!time || !TIME_NOT_REACHED_CODES.includes(codeOf(error))) throw error;

      // This may be another cluster or a restored backup, which would fail every read from now on.
      this.#time = undefined;
      this.#timesForgotten++;
      return read(await this.#currentTime());
    }
  }

  /**
   * Replaces a forgotten time with that of an empty write, which waits until a majority has the server's last write.
   * That does not prove that the server is still the primary, because a deposed one can confirm an empty write too.
   */
  async #currentTime(): Promise<ClusterTime | undefined> {
    while (this.#timesRecovered < this.#timesForgotten) {
      const forgotten = this.#timesForgotten;
      // A user who may not write cannot renew a lock, but may still inspect one.
      await this.#writeNothing().catch((error) => {
        if (!isDenied(error)) throw error;
      });
      this.#timesRecovered = Math.max(this.#timesRecovered, forgotten);
    }
    return this.#time;
  }
}
