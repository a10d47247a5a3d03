import { createInterface } from "node:readline";
import type { LockHolder, LockSnapshot, Locks } from "holdfast";
import { CliError, EXIT, type Exit, usage } from "./exits.ts";
import { hasWildcard, isInUse, listAll, matches, searched } from "./lookup.ts";
import { escapeControls } from "./output.ts";
import type { GlobalOptions } from "./session.ts";
import { inSession } from "./session.ts";
import { shardsWarning } from "./shards.ts";
import { tableOf } from "./status.ts";

/** When to explain why a forced release is slow, in milliseconds. */
const NOTICE_AFTER = 2000;

/** Resolves to the first line of input, or to undefined if stdin ends first. */
async function prompt(question: string): Promise<string | undefined> {
  process.stderr.write(question);
  const lines = createInterface({ input: process.stdin });
  try {
    for await (const line of lines) return line;
    process.stderr.write("\n");
    return undefined;
  } finally {
    lines.close();
    process.stdin.unref?.();
  }
}

/** Warns about a key that may be application data. Every lock expires, and only locks have a fencing token. */
function dataWarning({ name, remaining, holders }: LockSnapshot, prefix: string): string | undefined {
  const warning = (lacks: string) =>
    `"${escapeControls(name)}" has ${lacks}, so it may be application data. Resetting it deletes that data.`;
  if (remaining === Infinity) return warning("no expiry");
  return prefix === "" && !holders.some(({ fence }) => fence) ? warning("no prefix and no fencing token") : undefined;
}

/** Shows the locks, and throws unless the user confirms. */
async function confirm(found: readonly LockSnapshot[], warnings: readonly string[]): Promise<void> {
  const lines = [
    tableOf(found, process.stderr),
    "A holder only notices the reset at its next renewal. Until then, two processes may hold the lock.",
    ...warnings,
    // Printed before the prompt, because an open pipe may never answer it.
    ...(process.stdin.isTTY ? [] : ["stdin is not a terminal. Use --yes to skip this prompt."]),
    `Force-release ${found.length === 1 ? "this lock" : `these ${found.length} locks`}? [y/N] `,
  ];

  const answer = await prompt(lines.join("\n"));
  if (answer === undefined) {
    throw new CliError(EXIT.refused, "no locks released because the prompt was not answered. Use --yes to skip it.");
  }
  if (!/^\s*y(es)?\s*$/i.test(answer)) throw new CliError(EXIT.refused, "canceled, no locks released");
}

/** Explains why names that look like patterns release nothing. Expanding them could release locks by surprise. */
async function patternNotes(locks: Locks, names: readonly string[]): Promise<string[]> {
  // A user who may not list locks can still reset them.
  const listed = names.some(hasWildcard) ? await listAll(locks).catch(() => []) : [];
  return names.filter(hasWildcard).flatMap((pattern) => {
    const [first, ...others] = listed.filter(({ name }) => matches(pattern, name));
    if (!first) return [];
    const matching = `"${first.name}"${others.length > 0 ? ` and ${others.length} more` : ""}`;
    return escapeControls(
      `"${pattern}" matches ${matching}, but reset does not expand patterns. Pass the exact names.`,
    );
  });
}

/** A string literal that is safe to paste into psql. */
function literalOf(text: string): string {
  const escaped = text.replace(/[^\w :./%-]/gu, (char) => `\\U${char.codePointAt(0)?.toString(16).padStart(8, "0")}`);
  return `${escaped === text ? "" : "E"}'${escaped}'`;
}

/** The SQL that ends a lock's guarded transactions. They share an advisory lock, which is the same in all versions. */
function rollbackSql({ table = "holdfast.locks", prefix }: GlobalOptions, name: string): string {
  const key = `holdfast ${table} ${(prefix + name).replaceAll("%", "%25")}`;
  return `
  SELECT pg_terminate_backend(pid) FROM pg_locks JOIN pg_stat_activity USING (pid)
  WHERE datname = current_database() AND locktype = 'advisory' AND mode = 'ShareLock'
  AND (classid::bigint << 32) | objid::bigint = hashtextextended(${literalOf(key)}, 0);`;
}

/** The holders that the earlier snapshot did not show. */
function newHolders(now: LockSnapshot, shown: LockSnapshot): LockHolder[] {
  const known = [...shown.holders];
  return now.holders.filter(({ owner, fence }) => {
    const index = known.findIndex((holder) => holder.owner === owner && holder.fence === fence);
    if (index >= 0) known.splice(index, 1);
    return index < 0;
  });
}

/** Releases the holders that were shown, and no later one. `onPermits` reports each owner that is released alone. */
async function releaseShown(
  locks: Locks,
  shown: LockSnapshot,
  onPermits: (owner: string) => void,
): Promise<"freed" | "changed" | "free"> {
  const { name, holders } = shown;
  const now = await locks.query(name);
  if (!isInUse(now)) return "free";
  const arrived = newHolders(now, shown);
  if (arrived.length > 0 || (holders.length > 0 && !now.held)) {
    for (const { owner, fence, mode } of holders) {
      if (!mode || !owner || arrived.some((holder) => holder.owner === owner)) continue;
      if (await locks.forceRelease(name, { owner, fence })) onPermits(owner);
    }
    return "changed";
  }
  const { owner, fence } = holders[0] ?? {};
  const condition = fence ? { fence } : owner && { owner };
  if (!condition) return (await locks.forceRelease(name)) ? "freed" : "free";
  return (await locks.forceRelease(name, condition)) ? "freed" : "changed";
}

export async function reset(
  common: GlobalOptions,
  names: string[],
  options: { all?: boolean; yes?: boolean },
): Promise<Exit> {
  const { all = false, yes = false } = options;
  if (all === names.length > 0) throw usage("specify either lock names or --all, but not both.");
  // A lock table contains no application data.
  const mayBeData = !common.database;
  if (all && common.prefix === "") {
    throw usage(
      `--all requires a prefix, because it would otherwise reset everything in ${mayBeData ? "Redis" : "the table"}.`,
    );
  }
  if (!yes && (common.json || common.quiet)) {
    throw usage("cannot ask for confirmation with --json or --quiet. Add --yes.");
  }
  return inSession(common, async (session) => {
    const { output, open } = session;
    const locks = await open({}, names);
    const warning = all ? shardsWarning(session, common.prefix) : undefined;
    const snapshots = await (all ? listAll(locks) : Promise.all(names.map((name) => locks.query(name))));
    const found = snapshots.filter(isInUse);
    const free = snapshots.filter((lock) => !isInUse(lock)).map(({ name }) => name);
    for (const note of await patternNotes(locks, free)) output.note(note);
    (await warning)?.();
    const warnings = mayBeData ? found.flatMap((snapshot) => dataWarning(snapshot, common.prefix) ?? []) : [];
    if (found.length > 0 && !yes) await confirm(found, warnings);
    const hasGuards = session.servers[0]?.kind === "postgres";
    const freed: string[] = [];
    const changed: string[] = [];
    for (const snapshot of found) {
      const { name } = snapshot;
      const waiting = `still waiting for lock "${escapeControls(name)}", whose holder may be in a guarded transaction. To roll that back, run:${rollbackSql(common, name)}`;
      const notice = hasGuards ? setTimeout(() => output.note(waiting), NOTICE_AFTER) : undefined;
      const onPermits = (owner: string) =>
        output.note(escapeControls(`force-released the permits of "${owner}" on lock "${name}"`));
      const outcome = await releaseShown(locks, snapshot, onPermits).finally(() => clearTimeout(notice));
      if (outcome === "freed") {
        freed.push(name);
        output.note(`force-released lock "${escapeControls(name)}"`);
      } else if (outcome === "changed") {
        changed.push(name);
        output.note(`lock "${escapeControls(name)}" has changed since it was read, so any new holder keeps it`);
      }
    }
    if (freed.length + changed.length === 0) {
      output.note(`no locks to release ${escapeControls(searched(common.prefix, session.servers))}`);
    }
    for (const name of hasGuards ? free : []) {
      output.note(
        `if callers cannot acquire "${escapeControls(name)}" although it is free, a guarded transaction has outlasted its lease. To roll that back, run:${rollbackSql(common, name)}`,
      );
    }
    output.result("", { prefix: common.prefix, freed, ...(changed.length > 0 && { changed }) });
    return { code: EXIT.done };
  });
}
