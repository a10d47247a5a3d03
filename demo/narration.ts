import type { DemoEvent } from "./events.ts";
import { type Grant, grantsOf } from "./history.ts";
import type { Stage } from "./stage.ts";

interface Story {
  /** The acquisition that the event belongs to, which is its contender's latest. */
  grant: Grant;
  /** The previous acquisition, by any contender. */
  before: Grant | undefined;
  /** Formats a fencing token as "#3", or in full if no acquisition has it. */
  short(fence: number): string;
  stage: Stage;
  /** Whether this contender has already lost a lease. */
  again: boolean;
}

/** Describes each notable event in one line. */
export function narrate(events: readonly DemoEvent[], stage: Stage): string[] {
  const grants = grantsOf(events);
  const begin = (events[0] as DemoEvent).at;
  const waiting = new Set(events.filter(({ type }) => type === "waiting").map(({ who }) => who));
  const short = (fence: number) => `#${grants.find((grant) => grant.fence === fence)?.number ?? fence}`;
  const lines: string[] = [`0.00 s  ${list([...waiting].sort())} request the lock`];
  for (const event of events) {
    const mine = grants.filter(({ who, from }) => who === event.who && from <= event.at);
    const grant = mine.at(-1);
    if (!grant) continue;
    const story = { grant, before: grants[grant.number - 2], short, stage, again: mine.length > 1 };
    const told = tell(event, story);
    if (told) lines.push(`${((event.at - begin) / 1000).toFixed(2)} s  ${event.who} ${told}`);
  }
  return lines;
}

function tell(event: DemoEvent, { grant, before, short, stage, again }: Story): string | undefined {
  switch (event.type) {
    case "granted": {
      const taken = `${again ? "reacquires" : "acquires"} the lock (${short(event.fence)})`;
      if (!before || before.end === "released") return taken;
      const last = `${before.who} ${before.renewals ? "renewed it" : "got it"}`;
      return `${taken}: it expired ${Math.round(event.at - before.since)} ms after ${last}`;
    }
    case "released": {
      const renewals = `${grant.renewals} ${grant.renewals === 1 ? "renewal" : "renewals"}`;
      return `releases it after ${Math.round(grant.to - grant.from)} ms and ${renewals}`;
    }
    case "killed":
    case "stopped":
    case "woken":
      return stage.words[event.type];
    case "lost":
      return "learns that it has lost the lock: lease.signal aborts";
    case "written":
      return grant.end === "lost" && event.at > grant.to
        ? `writes with stale token ${short(event.fence)}: accepted, no newer holder has written`
        : undefined;
    case "refused":
      return `writes with stale token ${short(event.fence)}: rejected because ${short(event.seen)} has written`;
    default:
      return undefined;
  }
}

/** "ada, ben and cleo" */
function list(words: string[]): string {
  return words.length < 2 ? words.join() : `${words.slice(0, -1).join(", ")} and ${words.at(-1)}`;
}
