/** An extension or renewal that has been sent. */
export interface Extension {
  readonly ttl: number;
  isConfirmed: boolean;
}

/** Knows which expiry a lease's own extensions may have set without the backend confirming it. */
export class UnconfirmedExtensions {
  /** The longest TTL that was sent without being confirmed since, in milliseconds, or 0. */
  longestTtl = 0;
  #latest: Extension | undefined;
  #inFlight = 0;

  begin(ttl: number): Extension {
    this.longestTtl = Math.max(this.longestTtl, ttl);
    this.#inFlight++;
    this.#latest = { ttl, isConfirmed: false };
    return this.#latest;
  }

  /** A confirmation also covers earlier extensions that were no longer, but not one that may have been sent since. */
  end(extension: Extension): void {
    this.#inFlight--;
    if (!extension.isConfirmed) return;
    if (extension !== this.#latest || this.#inFlight > 0) return;

    if (extension.ttl === this.longestTtl) this.longestTtl = 0;
  }
}
