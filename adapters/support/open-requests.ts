import { AdapterError, RETRY_WITHOUT_DELAY } from "../../src/backend/adapter-error.ts";
import { FLIGHT_STORE } from "../../src/protocol/flight-scripts.ts";
import { RELEASE, STORE_RESULT } from "../../src/protocol/lock-scripts.ts";
import { QUEUE_RELEASE } from "../../src/protocol/queue-scripts.ts";
import { QUORUM_RELEASE } from "../../src/protocol/quorum-scripts.ts";
import { SHARED_RELEASE } from "../../src/protocol/shared-scripts.ts";
import { isDroppedConnection } from "./dropped-connection.ts";

/** The unsettled requests of one token. */
export interface TokenRequests {
  readonly token: string;
  count: number;
  /** Whether the token was released after they began. Sending one now could leave the lock held by nobody. */
  isOvertaken: boolean;
}

/**
 * The unsettled requests of one transport, apart from releases. A request may send its command long after it began: when
 * the client has connected, or again after NOSCRIPT, a refused pipeline or a dropped connection. Its token's release can
 * overtake it in the meantime.
 */
export class OpenRequests {
  /** One token is kept outside the map, which would reallocate its table if it were filled and emptied for every lock. */
  #first: TokenRequests | undefined;
  readonly #others = new Map<string, TokenRequests>();

  begin(token: string): TokenRequests {
    const requests = this.#find(token) ?? this.#add(token);
    requests.count++;
    return requests;
  }

  end(requests: TokenRequests): void {
    if (requests.isOvertaken) return;

    requests.count--;
    if (requests.count === 0) this.#remove(requests);
  }

  /** Only affects the requests that have already begun. */
  onRelease(token: string): void {
    const requests = this.#find(token);
    if (!requests) return;

    requests.isOvertaken = true;
    this.#remove(requests);
  }

  #find(token: string): TokenRequests | undefined {
    if (this.#first?.token === token) return this.#first;
    return this.#others.size > 0 ? this.#others.get(token) : undefined;
  }

  #add(token: string): TokenRequests {
    const requests = { token, count: 0, isOvertaken: false };
    if (this.#first) this.#others.set(token, requests);
    else this.#first = requests;
    return requests;
  }

  #remove(requests: TokenRequests): void {
    if (this.#first === requests) this.#first = undefined;
    else this.#others.delete(requests.token);
  }
}

/** Looking a script up in `NAME_BY_SOURCE` instead would add every script to an edge bundle. */
const RELEASE_SCRIPTS = [RELEASE, QUEUE_RELEASE, SHARED_RELEASE, QUORUM_RELEASE, FLIGHT_STORE];

export function isReleaseScript(script: string): boolean {
  return RELEASE_SCRIPTS.includes(script) || script.startsWith(STORE_RESULT);
}

export function overtakenByReleaseError(): Error {
  return new AdapterError("the request was not sent because its lock was released", {
    kind: "overtaken",
    definitive: true,
    retryAfter: RETRY_WITHOUT_DELAY,
  });
}

/**
 * Replaces an error after which an overtaken request would be resent. The request may have been executed.
 *
 * Only declining to resend it would pass on the connection's error. A quorum, which releases without waiting for its
 * slowest server, would then report that server as failed, although it had merely lost an idle connection.
 */
export function preventResendIfOvertaken(error: unknown, requests: TokenRequests | undefined): unknown {
  if (!requests?.isOvertaken) return error;
  if (!isDroppedConnection(error)) return error;
  return new AdapterError("the request was not resent because its lock was released", { kind: "overtaken" });
}
