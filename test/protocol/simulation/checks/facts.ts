import type { Lease } from "../../../../src/index.ts";
import { termsOf } from "../../../../src/protocol/token.ts";
import type { Client } from "../application/client.ts";
import { labelOf } from "../world/command.ts";

/** What the servers' side shows about a token. */
export interface TokenFacts {
  id: string;
  label: string;
  client: Client;
  lock: string;
  /** Whether it takes permits. */
  isShared: boolean;
  /** How many permits may be in use when it is granted, including its own. */
  limit: number;
  weight: number;
  /** The simulation time of its last grant before a call returned its lease. */
  grantedAt: number | undefined;
  /** The request that set its TTL in Redis. */
  given: { client: Client; askedAt: number; wasResent?: boolean } | undefined;
  /** Its fencing token in the record. After data loss, a duplicate request may have been given a different one. */
  fence: string;
  /** All its fencing tokens, and the server's data loss count when the last one was issued or returned. */
  fences: Set<string>;
  lossesAtFence: number;
  /** Whether it was granted by force, and whether its client later found the lock free. */
  byForce: boolean;
  foundFree: boolean;
  /** Whether only a duplicate request was granted, after the caller had received a different reply. */
  byCopy: boolean;
  /** How its key was removed, if that was by force or by someone else's deletion. */
  evicted: string | undefined;
  /** The number of entries written to the record up to and including its grant. */
  recordedAt: number | undefined;
  /** The same count for the entry that marks it as released. */
  releasedAt: number | undefined;
  /** The server's data loss count at the release. */
  lossesThen: number;
  releaseSent: boolean;
  /** Whether Redis replied that the token is no longer valid. */
  spent: boolean;
  /** Whether it has lost the lock since its grant, so that there is nothing to release. */
  ranOut: boolean;
  /** Whether a call returned a lease for it. */
  leased: boolean;
  leasedAt: number | undefined;
  minHold: number;
  /** Whether two processes restored it. */
  shared: boolean;
  denied: boolean;
  /** Its state on each server of a quorum. */
  ballots: Ballot[];
}

/** A token's state on one server of a quorum. */
export interface Ballot {
  granted: boolean;
  byCopy: boolean;
  denied: boolean;
  releaseSent: boolean;
  /** Whether the server later showed that the token no longer holds the lock. */
  over: boolean;
  /** The number of entries written to the record up to and including the token's own. */
  recordedAt: number | undefined;
  /** The same count for the entry that marks it as released, and the data loss count at that time. */
  releasedAt: number | undefined;
  lossesThen: number;
  /** The last counter value returned to the token, and the data loss count at that time. */
  fence: number;
  lossesAtFence: number;
  /** The server's last fencing token for the lock just before the grant. */
  knew: number;
  /** The values of the server's counter while the token held the lock. */
  counters: Set<number>;
}

export function newBallot(): Ballot {
  return {
    granted: false,
    byCopy: false,
    denied: false,
    releaseSent: false,
    over: false,
    recordedAt: undefined,
    releasedAt: undefined,
    lossesThen: 0,
    fence: 0,
    lossesAtFence: 0,
    knew: 0,
    counters: new Set(),
  };
}

/** A lease that a simulated application holds. */
export interface Holding {
  lease: Lease;
  client: Client;
  token: TokenFacts;
  ttl: number;
  /** How much earlier than usual the lease ends, in milliseconds. Only a leader's is more than 0. */
  margin: number;
  /** The token's fencing token when the lease was returned. */
  fence: string;
  /** The client's suspension count when the lease began. */
  suspensions: number;
  /** When the work started in simulation time (unset for a restored lease), and how long the grant was in transit. */
  began: number | undefined;
  onTheWay: number;
  /** The round trip of the request that the lease counts from, if a repeat of it may have set the TTL. Otherwise 0. */
  tripOfOriginal: number;
  /** Until when it is renewed. This is in the past if it is not renewed. */
  renewsUntil: number;
  /** Set when the application gave up the lease or was told that it was lost. */
  ended: "released" | "handed over" | "lost" | undefined;
  /** When that was, on its client's running clock. */
  endedAt?: number;
  /** Whether the application began its release before the deadline. */
  workEndedInTime: boolean;
  /** Whether `close` has aborted its signal. The application may use the lease for as long as it is held. */
  isStopped: boolean;
  /** Whether `held` has been observed as true, and later as false. */
  wasHeld: boolean;
  wasOver: boolean;
}

export function newToken(token: string, client: Client, lock: string): TokenFacts {
  const id = token.slice(0, 23);
  return {
    id,
    label: labelOf(token) || id.slice(0, 6),
    client,
    lock,
    ...termsOf(token),
    grantedAt: undefined,
    given: undefined,
    fence: "",
    fences: new Set(),
    lossesAtFence: 0,
    byForce: false,
    foundFree: false,
    byCopy: false,
    evicted: undefined,
    recordedAt: undefined,
    releasedAt: undefined,
    lossesThen: 0,
    releaseSent: false,
    spent: false,
    ranOut: false,
    leased: false,
    leasedAt: undefined,
    minHold: 0,
    shared: false,
    denied: false,
    ballots: [],
  };
}

/** Only the first ending counts. */
export function recordEnding(holding: Holding, ending: Holding["ended"]): void {
  holding.ended ??= ending;
  holding.endedAt ??= holding.client.clock.running();
}
