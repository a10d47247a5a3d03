// Runs one cell of the table, and records what the caller sees.
import { isLockError } from "../../src/index.ts";
import { instrument } from "../../src/otel.ts";
import { outcome } from "../support/outcome.ts";
import { MINUTE, NAME, Scene, SECOND } from "./scene.ts";
import type { Situation } from "./situations.ts";
import { ENTRY_POINTS, KINDS, OPTIONS, SOURCES, type Work } from "./table.ts";

/** Names one row of each axis. */
export interface Cell {
  situation: string;
  options: string;
  kind: string;
  entry: string;
  source: string;
  isTraced: boolean;
}

/** Times are in milliseconds since the call. */
export interface Observation {
  /** "ok", the code of a lock error, or the message of another error. */
  outcome?: string;
  blamesBackend?: boolean;
  message?: string;
  stackHasMessage?: boolean;
  waited?: number;
  lostReason?: string;
  takenLock?: string | undefined;
  startedAt?: number;
  endedAt?: number;
  signalReason?: string;
  signaledAt?: number;
  /** How long the lock stays held after the call. */
  keptFor?: number | undefined;
  /** How many timers still keep the process alive. */
  timers?: number;
  events?: string;
}

/** Resolves to `undefined` if the acquisition sent too few requests to reach the situation's fault. */
export async function observe(cell: Cell, situation: Situation): Promise<Observation | undefined> {
  const kind = KINDS[cell.kind]!;
  const { ifAvailable, ...options } = OPTIONS[cell.options]!;
  const controller = new AbortController();
  const given = SOURCES[cell.source]!({ ...options, ...kind.sharing, owner: "me", signal: controller.signal });
  const scene = new Scene(kind, given.instance, controller);
  const { clock } = scene;
  const calledAt = clock.monotonic();
  const elapsed = () => clock.monotonic() - calledAt;
  const seen: Observation = {};

  let { locks } = scene;
  if (cell.isTraced) locks = instrument({ clock }).traced(locks);
  if (given.withOptions) locks = locks.withOptions(given.withOptions);

  const wait = ifAvailable ? 0 : (options.wait ?? 10 * SECOND);
  await situation.before?.(scene, Math.min(wait, MINUTE));
  if (wait === Infinity) scene.after(2 * MINUTE, () => scene.abort());

  const { fault } = situation;
  let isFaultPending = !!fault;
  if (fault) {
    scene.atRequest(fault.nth, () => {
      if (seen.startedAt !== undefined) return;
      isFaultPending = false;
      fault.act(scene);
    });
  }

  const work: Work = async (lease) => {
    if (!lease) return "skipped";

    const { signal } = lease;
    seen.startedAt = elapsed();
    signal?.addEventListener("abort", () => {
      seen.signalReason = signal.reason.reason ?? signal.reason.name;
      seen.signaledAt = elapsed();
    });
    await situation.during?.(scene);
    await new Promise<void>((resolve) => scene.after(situation.workFor ?? SECOND, resolve));
    return "done";
  };

  const args = {
    locks,
    name: kind.names ?? NAME,
    options: { ...given.call, ifAvailable },
    wait: options.wait,
    kind,
    work,
    scene,
  };
  const call = async () => ENTRY_POINTS[cell.entry]!.call(args);
  const { error } = await outcome(clock.runUntilSettled(call()));
  if (isFaultPending) return undefined;
  seen.endedAt = elapsed();
  seen.events = eventsOf(scene);

  await clock.advance(500);
  seen.keptFor = (await scene.rival.query(NAME)).remaining;
  // A release in an outage may keep the process alive for one command timeout and one retry delay.
  await clock.advance(11 * SECOND);
  seen.timers = clock.pending.referenced;
  return { ...describeOutcome(error as Error | undefined), ...seen };
}

/** Leaves out renewals and failures, which depend on the number of requests. */
function eventsOf({ events }: Scene): string {
  const own = events.filter(({ name, owner }) => name === NAME && owner === "me");
  const types = own.map(({ type }) => type).filter((type) => type !== "renewed" && type !== "failed");
  return [...new Set(types)].join();
}

function describeOutcome(error: Error | undefined): Observation {
  if (!error) return { outcome: "ok" };
  if (!isLockError(error)) return { outcome: error.message };

  const seen: Observation = {
    outcome: error.code,
    message: error.message
      .replace(/\d+(\.\d+)?/g, "N")
      .replace(/"[axz]"/, "NAME")
      // Only callers that poll get this hint.
      .replace(/ If a loop keeps .*/, ""),
    stackHasMessage: !!error.stack?.includes(error.message),
  };
  if (isLockError(error, "BACKEND")) seen.blamesBackend = true;
  if (isLockError(error, "TIMEOUT")) seen.waited = error.waited;
  if (isLockError(error, "LOST")) seen.lostReason = error.reason;
  // Every other loss affects all names of a multi-key lock.
  if (seen.lostReason === "taken") seen.takenLock = error.lockName;
  return seen;
}
