import { termsOf, withoutMarker } from "../../../../src/protocol/token.ts";
import type { Server } from "../world/server.ts";

/** The holders and the wait queue of a lock, read from its keys. */
export interface Company {
  value: string | undefined;
  expires: number;
  /** The holders' common fencing token, if the lock is shared. */
  fence: string | undefined;
  /** Each holder's token and its expiry on the server's clock. */
  places: Map<string, number>;
  /** The holders that were handed the lock but have not confirmed it. */
  handed: Set<string>;
  /** The current and recent shared holders. */
  listed: Set<string>;
  queue: Place[];
}

/** A queue entry. Times are on the server's clock. */
export interface Place {
  token: string;
  address: string;
  since: number;
  lapses: number;
}

/** Queue entries are scored in milliseconds since this time. */
const EPOCH = 1_700_000_000_000;

export const idOf = (token: string): string => token.replace(/^[.?]/, "").slice(0, 23);

/** Repeats each holder's expiry by the weight in its token, whatever the scripts have stored for its further permits. */
export function listPermitExpiries(places: Company["places"]): number[] {
  return [...places].flatMap(([token, end]) => Array(termsOf(withoutMarker(token)).weight).fill(end));
}

const isFurtherPermit = (member: string): boolean => /^\.\S+#\d+$/.test(member);

export function companyOf(server: Server, lock: string): Company {
  const now = Math.floor(server.clock());
  const { value, expires = 0 } = server.peek(lock) ?? {};
  const [, fence] = /^t(\d+):$/.exec(value ?? "") ?? [];
  const listed = server.listMembers(`shared.nla:${lock}`).filter(([member]) => !isFurtherPermit(member));
  const alone: typeof listed = value === undefined ? [] : [[value.replace("?", ""), expires]];
  const holders = fence ? listed.filter(([, end]) => end > now) : alone;
  const members = server.listMembers(`queue.b0v5:${lock}`);
  const queue: Place[] = [];
  for (const [member, score] of members) {
    const space = member.indexOf(" ");
    if (space < 0) continue;
    const address = member.slice(0, space);
    const lapses = Math.floor(members.find(([each]) => each === address)?.[1] ?? 0);
    queue.push({ token: member.slice(space + 1), address, since: EPOCH + score, lapses });
  }
  return {
    value,
    expires,
    fence,
    places: new Map(holders),
    handed: new Set(holders.filter(([, end]) => (fence ? end % 1 : value?.[0] === "?")).map(([token]) => token)),
    listed: new Set(listed.map(([token]) => token)),
    queue,
  };
}
