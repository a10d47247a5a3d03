import { setTimeout as sleep } from "node:timers/promises";
import type { LockHolder, LockSnapshot } from "holdfast";
import { parseMilliseconds } from "./durations.ts";
import { EXIT, type Exit } from "./exits.ts";
import { hasWildcard, isInUse, listAll, lookUp, searched } from "./lookup.ts";
import { escapeControls, formatDuration, table } from "./output.ts";
import type { GlobalOptions, Session } from "./session.ts";
import { inSession } from "./session.ts";
import { shardsWarning } from "./shards.ts";
import { interruption } from "./signals.ts";

const CLEAR = "\u001b[H\u001b[2J\u001b[3J";

/**
 * When the lock was acquired. The fencing token is that time in microseconds on the server's clock, unless the clock
 * was set back.
 */
function since(fence: number | undefined): string {
  return fence ? new Date(fence / 1000).toISOString().replace(/\.\d+Z$/, "Z") : "-";
}

/** Formats a table with one row per holder. Only a terminal gets WAITING, because scripts parse the piped columns. */
export function tableOf(found: readonly LockSnapshot[], { isTTY, columns }: NodeJS.WriteStream): string {
  const onTerminal = (cell: string) => (isTTY ? [cell] : []);
  const rows = found.flatMap(({ name, held, kept, holders, remaining, waiting }) => {
    const row = (left: number, holder?: LockHolder) => [
      escapeControls(name),
      held ? (holder?.mode ?? "held") : kept ? "kept" : "free",
      held || kept ? formatDuration(left) : "-",
      since(holder?.fence),
      ...onTerminal(`${waiting || "-"}`),
      escapeControls(holder?.owner ?? "-"),
    ];
    return holders.length > 0 ? holders.map((holder) => row(holder.remaining, holder)) : [row(remaining)];
  });
  return table([["NAME", "STATE", "LEFT", "SINCE", ...onTerminal("WAITING"), "OWNER"], ...rows], columns);
}

const NO_OWNER = `To see an OWNER, set one in your code with createLocks(…, { owner: "web-1" }),
or pass --owner to holdfast lock.`;

function print({ output, servers }: Session, prefix: string, found: LockSnapshot[]): void {
  const where = escapeControls(searched(prefix, servers));
  const text = found.length > 0 ? tableOf(found, process.stdout) : `No locks are held ${where}.`;

  const allFree = found.length > 0 && !found.some(isInUse);
  // A key without an expiry is not a holdfast lock, so no option would give it an owner.
  const unowned = found.some(({ holders }) => holders.some(({ owner, remaining }) => !owner && remaining < Infinity));
  const footer = allFree ? `Looked ${where}.` : unowned && NO_OWNER;

  // Only on a terminal, because scripts parse every piped line as a row.
  output.result(footer && process.stdout.isTTY ? `${text}\n\n${footer}` : text, {
    prefix,
    at: Date.now(),
    locks: found,
  });
}

export async function status(
  common: GlobalOptions,
  given: string[],
  options: { watch?: string | true },
): Promise<Exit> {
  // In `--watch NAME` the argument is a lock name, because an interval starts with a digit.
  const named = typeof options.watch === "string" && !/^\d/.test(options.watch) ? [options.watch] : [];
  const names = [...named, ...given];
  const watch = named.length > 0 ? true : options.watch;
  return inSession(common, async (session) => {
    const { output, open } = session;
    const pause = watch ? parseMilliseconds("--watch", watch === true ? "1s" : watch, 100, 86_400_000) : 0;
    const locks = await open({}, names);
    const all = names.length === 0;
    const warning = all || names.some(hasWildcard) ? shardsWarning(session, common.prefix) : undefined;
    const find = async () => (all ? [await listAll(locks)] : lookUp(locks, names));
    const load = () => Promise.all([find(), warning]);
    if (!watch) {
      const [found, warn] = await load();
      print(session, common.prefix, found.flat());
      warn?.();
      return { code: all || found.every((matching) => matching.some(({ held }) => held)) ? EXIT.done : EXIT.refused };
    }
    // Watch until a signal arrives or the reader closes the pipe.
    const { signal: interrupted, ignore } = interruption();
    const controller = new AbortController();
    const { signal } = controller;
    interrupted.addEventListener("abort", () => controller.abort());
    // Node still reports stdout as writable after this error.
    process.stdout.once("error", () => controller.abort());
    try {
      const clears = process.stdout.isTTY && !output.json;
      for (let first = true; !signal.aborted; first = false) {
        const [found, warn] = (await unlessAborted(load(), signal)) ?? [];
        if (!found) break;
        if (clears) process.stdout.write(CLEAR);
        print(session, common.prefix, found.flat());
        if (first || clears) warn?.();
        await sleep(pause, undefined, { signal }).catch(() => {});
      }
      return { code: EXIT.done };
    } finally {
      ignore();
    }
  });
}

/** Resolves to the result of `work`, or to undefined as soon as the signal fires, even if Redis does not respond. */
function unlessAborted<T>(work: Promise<T>, signal: AbortSignal): Promise<T | undefined> {
  return new Promise((resolve, reject) => {
    const interrupted = () => resolve(undefined);
    signal.addEventListener("abort", interrupted);
    void work.then(resolve, reject).finally(() => signal.removeEventListener("abort", interrupted));
  });
}
