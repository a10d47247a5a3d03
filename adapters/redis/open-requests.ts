/** The unsettled requests of one token. */
export interface TokenRequests {
  /** Whether the token was released after they began. Sending one now could leave the lock held by nobody. */
  isWithdrawn: boolean;
  count: number;
}

/**
 * The unsettled requests of one client, by token. A request may send its command long after it began: when the client
 * has connected, when its script has been hashed, or again after NOSCRIPT. A release can overtake it in the meantime.
 */
export class OpenRequests {
  readonly #byToken = new Map<string, TokenRequests>();

  track<T>(token: string, send: (requests: TokenRequests) => Promise<T>): Promise<T> {
    const requests = this.#byToken.get(token) ?? { isWithdrawn: false, count: 0 };
    const reply = send(requests);
    requests.count++;
    this.#byToken.set(token, requests);

    const onSettled = () => {
      requests.count--;
      if (requests.count === 0 && !requests.isWithdrawn) this.#byToken.delete(token);
    };
    // Not chained, so that a request and its release still fail, and are resent, in the order in which they were sent.
    reply.then(onSettled, onSettled);
    return reply;
  }

  /** Only affects the requests that have already begun. */
  withdraw(token: string): void {
    const requests = this.#byToken.get(token);
    if (!requests) return;

    requests.isWithdrawn = true;
    this.#byToken.delete(token);
  }
}
