import { addDescendants, hasEnvironmentEntry, knowsSessions, type Process } from "./processes.ts";

/** Identifies the processes that belong to the command. */
export interface Membership {
  /** The command's process ID. */
  pid: number;
  /** Whether the command leads its own session and process group. Otherwise it starts in the caller's. */
  leads: boolean;
  /** An environment entry that all of its descendants inherit. */
  mark: string;
  /** The caller's session, which also contains unrelated processes. Only used if the command does not lead one. */
  session: number;
  /** The caller's process group, likewise. */
  group: number;
}

/**
 * Finds the processes of a command that shares the caller's session. It remembers them from one process list to the
 * next, because an orphan cannot be recognized once it has cleared its environment or overwritten it with a title.
 */
export class MemberTracker {
  readonly #membership: Membership;
  /** The start time of each member in the last list, by process ID. */
  #startTimes = new Map<number, string>();
  #hasCommandExited = false;

  constructor(membership: Membership) {
    this.#membership = membership;
  }

  /** Returns the members in a list of all processes, and forgets those that it lacks, whose IDs may be reused. */
  findMembers(all: readonly Process[]): Process[] {
    const { pid, session, group } = this.#membership;
    const candidates = all.filter((one) => one.session === session && one.pid !== process.pid);
    this.#hasCommandExited ||= !candidates.some((one) => one.pid === pid);

    const recognized = candidates.filter((one) => this.#recognizes(one));
    const found = addDescendants(new Set(recognized.map((one) => one.pid)), candidates);
    const members = candidates.filter((one) => found.has(one.pid));

    // If sessions are unknown, another process group may be that of a daemon, which has to outlive the command.
    const attached = members.filter((one) => knowsSessions() || one.group === group);
    this.#startTimes = new Map(attached.map((one) => [one.pid, one.startTime]));
    return members;
  }

  #recognizes({ pid, startTime }: Process): boolean {
    if (pid === this.#membership.pid && !this.#hasCommandExited) return true;
    if (this.#startTimes.get(pid) === startTime) return true;
    return hasEnvironmentEntry(pid, this.#membership.mark);
  }
}
