/** Knows which expiry a lock's own extensions and renewals may have set without the backend confirming it. */
export class UnconfirmedExtensions {
  /** The longest TTL that was sent without being confirmed since, in milliseconds, or 0. */
  longestTtl = 0;
  #inFlight = 0;
  /** Whether the latest extension began while another was in flight. */
  #hasOverlap = false;

  begin(ttl: number): void {
    this.longestTtl = Math.max(this.longestTtl, ttl);
    this.#hasOverlap = this.#inFlight > 0;
    this.#inFlight++;
  }

  end(): void {
    this.#inFlight--;
  }

  /** A confirmation also covers earlier extensions. After an overlap, however, either one may have been written last. */
  confirm(ttl: number): void {
    if (this.#hasOverlap) return;
    if (ttl === this.longestTtl) this.longestTtl = 0;
  }
}
