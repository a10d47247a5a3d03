import { createInterface } from "node:readline";
import type { LockHolder, LockSnapshot, Locks } from "holdfast";
import { advisoryPrefix } from "../adapters/database/postgres/sql.ts";
import { rowKeyOf } from "../adapters/database/row-key.ts";
import { DEFAULT_POSTGRES_TABLE } from "../adapters/support/default-tables.ts";
import { CliError, EXIT, type Exit, usageError } from "./exits.ts";
import type { GlobalOptions } from "./flags.ts";
import { describeSearchScope, hasWildcard, isInUse, listSorted } from "./lookup.ts";
import { escapeControls } from "./output.ts";
import { inSession, type Session } from "./session.ts";
import { prepareShardWarning } from "./shards.ts";
import { formatLockTable } from "./status.ts";

interface ResetOptions {
  all?: boolean;
  yes?: boolean;
}

interface Context {
  globalOptions: GlobalOptions;
  session: Session;
  locks: Locks;
}

/** Whether a lock was released, has changed since it was shown, or was already free. */
type Outcome = "freed" | "changed" | "free";

/** When to explain why a forced release is slow, in milliseconds. */
const NOTICE_AFTER = 2000;

/** A prefix such as "lock:production:" or "app:locks:". Any other, such as "app:", may cover the application's keys. */
const LOCKS_ONLY_PREFIX = /(^|[:{])locks?[-:}]/;

/** A prefix with the word "lock" or "mutex", unlike "block:". Other libraries' locks under it can look like data. */
const MENTIONS_LOCKS = /(?<![a-z])((red)?locks?|mutex(es)?)(?![a-z])/i;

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
  if (holders.some(({ fence }) => fence)) return undefined;
  if (prefix === "") return warning("no prefix and no fencing token");
  return LOCKS_ONLY_PREFIX.test(prefix) ? undefined : warning("no fencing token");
}

/** Throws if `--all --yes` would delete keys that nobody has named or seen, and that may not be locks. */
function rejectUnseenData(prefix: string, warnings: readonly string[]): void {
  if (warnings.length === 0 || MENTIONS_LOCKS.test(prefix)) return;
  throw usageError(
    `no locks released, because some keys under the prefix ${JSON.stringify(prefix)} may not be locks: ${warnings[0]} Pass the names of the locks instead of --all, or leave out --yes to review the keys.`,
  );
}

/** Shows the locks, and throws unless the user confirms. */
async function confirm(found: readonly LockSnapshot[], warnings: readonly string[]): Promise<void> {
  const lines = [
    formatLockTable(found, process.stderr),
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

/** Explains why a name that looks like a pattern releases nothing. Expanding it could release locks by surprise. */
async function notePattern({ locks, session }: Context, pattern: string): Promise<void> {
  // A user who may not list locks can still reset them.
  const [first, ...others] = await listSorted(locks, pattern).catch(() => []);
  if (!first) return;

  const matching = `"${first.name}"${others.length > 0 ? ` and ${others.length} more` : ""}`;
  const note = `"${pattern}" matches ${matching}, but reset does not expand patterns. Pass the exact names.`;
  session.output.note(escapeControls(note));
}

/** A string literal that is safe to paste into psql. */
function sqlLiteral(text: string): string {
  const escaped = text.replace(/[^\w :./%-]/gu, (char) => `\\U${char.codePointAt(0)?.toString(16).padStart(8, "0")}`);
  return `${escaped === text ? "" : "E"}'${escaped}'`;
}

/** The SQL that ends a lock's guarded transactions. They share an advisory lock, which is the same in all versions. */
function rollbackSql({ table = DEFAULT_POSTGRES_TABLE, prefix }: GlobalOptions, name: string): string {
  const key = advisoryPrefix(table) + rowKeyOf(prefix + name);
  return `
  SELECT pg_terminate_backend(pid) FROM pg_locks JOIN pg_stat_activity USING (pid)
  WHERE datname = current_database() AND locktype = 'advisory' AND mode = 'ShareLock'
  AND (classid::bigint << 32) | objid::bigint = hashtextextended(${sqlLiteral(key)}, 0);`;
}

const identityOf = ({ id, owner, fence }: LockHolder): string => JSON.stringify([id, owner, fence]);

/** Releases the holders that were shown, and no later one. */
async function releaseShown(context: Context, shown: LockSnapshot): Promise<Outcome> {
  const { locks } = context;
  const { name, holders } = shown;
  const now = await locks.query(name);
  if (!isInUse(now)) return "free";

  const known = new Set(holders.map(identityOf));
  const hasNewHolder = now.holders.some((holder) => !known.has(identityOf(holder)));
  const haveHoldersLeft = holders.length > 0 && !now.held;
  if (hasNewHolder || haveHoldersLeft) {
    await releaseShownPermits(context, shown);
    return "changed";
  }

  const condition = conditionFor(holders[0]);
  if (condition) {
    const isReleased = await locks.forceRelease(name, condition);
    return isReleased ? "freed" : "changed";
  }

  const isReleased = await locks.forceRelease(name);
  return isReleased ? "freed" : "free";
}

/** What tells this holder from a later one, if anything does. */
function conditionFor(holder: LockHolder | undefined): { fence: number } | { owner: string } | undefined {
  if (holder?.fence) return { fence: holder.fence };
  if (holder?.owner) return { owner: holder.owner };
  return undefined;
}

async function releaseShownPermits({ locks, session }: Context, { name, holders }: LockSnapshot): Promise<void> {
  for (const permit of holders.filter(({ id }) => id)) {
    const isReleased = await locks.forceRelease(name, permit);
    const label = permit.owner ?? permit.id;
    if (isReleased) session.output.note(escapeControls(`force-released a permit of "${label}" on lock "${name}"`));
  }
}

/** Says how to roll back the guarded transactions that may block a lock. Only PostgreSQL has them. */
function suggestRollback({ globalOptions, session }: Context, name: string, problem: string): void {
  if (session.servers[0]?.kind !== "postgres") return;
  session.output.note(`${problem}. To roll that back, run:${rollbackSql(globalOptions, name)}`);
}

/** Releases the locks one at a time, reports each outcome, and returns their names by outcome. */
async function releaseAll(context: Context, shown: readonly LockSnapshot[]): Promise<Record<Outcome, string[]>> {
  const { output } = context.session;
  const names: Record<Outcome, string[]> = { freed: [], changed: [], free: [] };

  for (const snapshot of shown) {
    const title = `lock "${escapeControls(snapshot.name)}"`;
    const problem = `still waiting for ${title}, whose holder may be in a guarded transaction`;
    const notice = setTimeout(() => suggestRollback(context, snapshot.name, problem), NOTICE_AFTER);
    const outcome = await releaseShown(context, snapshot).finally(() => clearTimeout(notice));

    names[outcome].push(snapshot.name);
    if (outcome === "freed") output.note(`force-released ${title}`);
    if (outcome === "changed") output.note(`${title} has changed since it was read, so any new holder keeps it`);
  }
  return names;
}

/** Reads the named locks, or all of them if there are no names, and says why some may be missing. */
async function findLocks(
  context: Context,
  names: readonly string[],
): Promise<{ inUse: LockSnapshot[]; freeNames: string[] }> {
  const { globalOptions, session, locks } = context;
  const wantsAll = names.length === 0;
  const warning = wantsAll ? prepareShardWarning(session, globalOptions.prefix) : undefined;
  const snapshots = await (wantsAll ? listSorted(locks) : Promise.all(names.map((name) => locks.query(name))));
  const freeNames = snapshots.filter((lock) => !isInUse(lock)).map(({ name }) => name);

  for (const pattern of freeNames.filter(hasWildcard)) await notePattern(context, pattern);
  const warnIfPartial = await warning;
  warnIfPartial?.();

  return { inUse: snapshots.filter(isInUse), freeNames };
}

function checkUsage(globalOptions: GlobalOptions, names: readonly string[], { all, yes }: ResetOptions): void {
  const namesOrAll = "specify either lock names or --all, but not both.";
  if (all && names.length > 0) throw usageError(namesOrAll);
  if (!all && names.length === 0) throw usageError(namesOrAll);

  if (all && globalOptions.prefix === "") {
    const where = globalOptions.database ? "the table" : "Redis";
    throw usageError(`--all requires a prefix, because it would otherwise reset everything in ${where}.`);
  }

  const canPrompt = !globalOptions.json && !globalOptions.quiet;
  if (!yes && !canPrompt) throw usageError("cannot ask for confirmation with --json or --quiet. Add --yes.");
}

export async function reset(globalOptions: GlobalOptions, names: string[], options: ResetOptions): Promise<Exit> {
  checkUsage(globalOptions, names, options);

  return inSession(globalOptions, async (session) => {
    const { output } = session;
    const context: Context = { globalOptions, session, locks: await session.open({}, names) };
    const { inUse, freeNames } = await findLocks(context, names);

    // A lock table contains no application data.
    const warnings = globalOptions.database
      ? []
      : inUse.flatMap((snapshot) => dataWarning(snapshot, globalOptions.prefix) ?? []);
    if (options.all && options.yes) rejectUnseenData(globalOptions.prefix, warnings);
    if (inUse.length > 0 && !options.yes) await confirm(inUse, warnings);

    const { freed, changed } = await releaseAll(context, inUse);

    if (freed.length + changed.length === 0) {
      output.note(`no locks to release ${escapeControls(describeSearchScope(globalOptions.prefix, session.servers))}`);
    }
    for (const name of freeNames) {
      const problem = `if callers cannot acquire "${escapeControls(name)}" although it is free, a guarded transaction has outlasted its lease`;
      suggestRollback(context, name, problem);
    }
    output.result("", { prefix: globalOptions.prefix, freed, ...(changed.length > 0 && { changed }) });
    return { code: EXIT.done };
  });
}
