import { AdapterError, RETRY_WITHOUT_DELAY } from "../../src/backend/adapter-error.ts";
import { NAME_BY_SOURCE } from "../../src/protocol/all.ts";
import { DELETE_IF } from "../../src/protocol/delete-if.ts";
import { SIGNATURES } from "../../src/protocol/signatures.ts";
import { isDroppedConnection } from "../support/dropped-connection.ts";

/** The unsettled requests of one token. */
export interface TokenRequests {
  readonly token: string;
  count: number;
  /** Whether the token was released after they began. Sending one now could leave the lock held by nobody. */
  isOvertaken: boolean;
}

/**
 * The unsettled requests of one transport, apart from releases. A request may send its command long after it began: when
 * the client has connected, or again after NOSCRIPT or a dropped connection. Its token's release can overtake it in the
 * meantime.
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

export function isReleaseScript(script: string): boolean {
  const name = NAME_BY_SOURCE.get(script);
  return name ? SIGNATURES[name].kind === "release" : script === DELETE_IF;
}

export function overtakenByReleaseError(): Error {
  return new AdapterError("the request was not sent because its lock was released", {
    kind: "overtaken",
    definitive: true,
    retryAfter: RETRY_WITHOUT_DELAY,
  });
}

/** Replaces an error after which an overtaken request would be resent. The request may have been executed. */
export function preventResendIfOvertaken(error: unknown, requests: TokenRequests | undefined): unknown {
  if (!requests?.isOvertaken) return error;
  if (!isDroppedConnection(error)) return error;
  return new AdapterError("the request was not resent because its lock was released", { kind: "overtaken" });
}
