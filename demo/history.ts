import type { DemoEvent } from "./events.ts";

/** One acquisition of the lock. Times are in milliseconds on the shared clock. */
export interface Grant {
  who: string;
  fence: number;
  /** Starts at 1. */
  number: number;
  from: number;
  /** When it was acquired or last renewed. */
  since: number;
  /** When its holder stopped working. */
  idle: number;
  /** When it was released or, failing that, when it expired. */
  to: number;
  renewals: number;
  end: "released" | "lost" | "killed" | "open";
}

export interface Verdict {
  grants: number;
  /** The number of pairs of acquisitions that overlap in time. */
  overlaps: number;
  refused: number;
  /** Whether every acquisition has a larger fencing token than the one before. */
  ordered: boolean;
}

/** Reconstructs the acquisitions from events in chronological order. */
export function grantsOf(events: readonly DemoEvent[]): Grant[] {
  const grants: Grant[] = [];
  const current = new Map<string, Grant>();
  for (const event of events) {
    const { who, at } = event;
    const grant = current.get(who);
    if (event.type === "granted") {
      const { fence, until } = event;
      const number = grants.length + 1;
      const granted: Grant = {
        who,
        fence,
        number,
        from: at,
        since: at,
        idle: until,
        to: until,
        renewals: 0,
        end: "open",
      };
      grants.push(granted);
      current.set(who, granted);
    } else if (grant?.end === "open") {
      apply(grant, event);
    }
  }
  return grants;
}

/**
 * A lease lasts until its deadline even if its holder is dead or paused, so nobody may acquire the lock before then.
 */
function apply(grant: Grant, event: DemoEvent): void {
  if (event.type === "renewed") {
    grant.renewals++;
    grant.since = event.at;
    grant.to = event.until;
    grant.idle = event.until;
  } else if (event.type === "released") {
    grant.end = "released";
    grant.to = event.at;
    grant.idle = event.at;
  } else if (event.type === "lost") {
    grant.end = "lost";
    grant.to = Math.min(grant.to, event.at);
    grant.idle = Math.min(grant.idle, grant.to);
  } else if (event.type === "killed" || event.type === "stopped") {
    grant.idle = event.at;
    if (event.type === "killed") grant.end = "killed";
  }
}

export function judge(events: readonly DemoEvent[]): Verdict {
  const grants = grantsOf(events);
  const overlaps = grants.flatMap((a, i) => grants.slice(i + 1).filter((b) => a.from < b.to && b.from < a.to)).length;
  const ordered = grants.every(({ fence }, i) => i === 0 || fence > (grants[i - 1] as Grant).fence);
  const refused = events.filter(({ type }) => type === "refused").length;
  return { grants: grants.length, overlaps, refused, ordered };
}
