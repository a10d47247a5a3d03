import { hasEnvironmentEntry, listProcesses, type Process } from "./processes.ts";

/** Identifies the processes that belong to the command. */
export interface Membership {
  /** The command's process ID. */
  pid: number;
  /** Whether the command leads its own session and process group. Otherwise it is in the caller's group. */
  leads: boolean;
  /** An environment entry that all of its descendants inherit. */
  mark: string;
  /**
   * The command's session if it does not lead one. That session also contains unrelated processes, including this one.
   */
  session: number;
}

/** The command and those of its descendants that have not detached. */
export interface Group {
  /** Signals the process group, as a terminal would. */
  signalProcessGroup(signal: NodeJS.Signals): void;
  /** Signals every member. */
  signalAllMembers(signal: NodeJS.Signals): void;
  /** Sends SIGTERM to every member that is not already handling one from `signalProcessGroup`. */
  terminateOnce(): void;
  /** Whether any member is still running. */
  hasRunningMembers(): boolean;
  /** Whether a member has a child outside the group, such as the command of a nested `run`. */
  hasStrays(): boolean;
}

/** Adds all descendants of `found` that appear in `list`. */
function addDescendants(found: Set<number>, list: readonly Process[]): Set<number> {
  for (let before = 0; before < found.size; ) {
    before = found.size;
    for (const one of list) if (found.has(one.parent)) found.add(one.pid);
  }
  return found;
}

export function groupOf({ pid, leads, mark, session }: Membership): Group {
  function members(): Process[] {
    const all = listProcesses();
    // `ps` failed, which does not mean that the command exited. The command and its own group can be signaled without a
    // process list.
    if (all.length === 0) return kill(leads ? -pid : pid, 0) ? [{ pid, parent: 0, group: pid, session }] : [];
    if (leads) return all.filter((one) => one.group === pid || one.session === pid);
    const mine = all.filter((one) => one.session === session);
    const found = addDescendants(new Set([pid]), mine);
    // Orphans are recognized by their environment.
    return mine.filter((one) => one.pid !== process.pid && (found.has(one.pid) || hasEnvironmentEntry(one.pid, mark)));
  }

  const signalAllMembers = (signal: NodeJS.Signals) => {
    if (leads) kill(-pid, signal);
    for (const one of members()) if (!leads || one.group !== pid) kill(one.pid, signal);
  };
  const isInProcessGroup = (one: Process) => !leads || one.group === pid;
  /** The members that `signalProcessGroup` has sent SIGTERM to. */
  let signaled: Process[] = [];

  return {
    signalProcessGroup(signal) {
      if (signal === "SIGTERM") signaled = members().filter(isInProcessGroup);
      if (leads) kill(-pid, signal);
      else signalAllMembers(signal);
    },
    signalAllMembers,
    terminateOnce() {
      if (signaled.length === 0) return signalAllMembers("SIGTERM");

      const left = members();
      // What they have started since then is part of their shutdown.
      const spared = addDescendants(new Set(signaled.map((one) => one.pid)), left.filter(isInProcessGroup));
      for (const one of left) if (!spared.has(one.pid)) kill(one.pid, "SIGTERM");
    },
    hasRunningMembers: () => members().length > 0,
    hasStrays() {
      const inside = new Set(members().map((one) => one.pid));
      return addDescendants(new Set(inside), listProcesses()).size > inside.size;
    },
  };
}

/** Returns whether the signal reached a process. Signal 0 only checks that it would. */
function kill(pid: number, signal: NodeJS.Signals | 0): boolean {
  try {
    return process.kill(pid, signal);
  } catch {
    // The process has exited, or now belongs to another user and cannot be signaled.
    return false;
  }
}
