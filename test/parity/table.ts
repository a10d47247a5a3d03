// The axes of the parity table. Each combination must behave like plain `request` on one exclusive lock.
import { runScheduled, schedule } from "../../src/cron.ts";
import { locked } from "../../src/decorators.ts";
import { type AcquireOptions, isLockError, type Lease, type Locks, type RequestOptions } from "../../src/index.ts";
import { respond } from "../../src/respond.ts";
import { singleFlight } from "../../src/single-flight.ts";
import { lockManager } from "../../src/web-locks.ts";
import { HOUR, type Kind, MINUTE, NAME, type Scene, SECOND } from "./scene.ts";
import type { Situation } from "./situations.ts";

export type Options = RequestOptions & { wait?: number };

/** Gets `null` if `ifAvailable` found the lock held, and no signal if the entry point hides its lease. */
export type Work = (lease: Partial<Pick<Lease, "signal">> | null) => Promise<string>;

interface Call {
  locks: Locks;
  name: string | string[];
  options: RequestOptions;
  /** The `wait` option, wherever it is given. */
  wait: number | undefined;
  kind: Kind;
  work: Work;
  scene: Scene;
}

export interface EntryPoint {
  call(call: Call): Promise<unknown>;
  /** By default, it supports everything that `request` does. */
  supports?(kind: Kind, options: Options, situation: Situation): boolean;
}

export const KINDS: Record<string, Kind> = {
  plain: {},
  polling: { polls: true },
  "multi-key, acquired first": { names: ["z", NAME] },
  "multi-key, acquired last": { names: ["a", NAME] },
  "multi-key, one by one": { names: ["a", NAME], isOneByOne: true },
  semaphore: { sharing: { limit: 3 } },
  weighted: { sharing: { limit: 3, weight: 2 } },
  shared: { sharing: { mode: "shared" } },
  quorum: { isQuorum: true },
};

export const OPTIONS: Record<string, Options> = {
  defaults: {},
  "ttl 1h": { ttl: "1h" },
  "ttl 1d": { ttl: "1d", wait: MINUTE },
  "wait 0": { wait: 0 },
  "wait 300ms": { wait: 300 },
  ifAvailable: { ifAvailable: true },
  forever: { wait: Infinity, maxHold: Infinity },
  "minHold 23h": { minHold: 23 * HOUR, ifAvailable: true },
  "minHold 50s": { minHold: "50s", wait: 45 * SECOND },
  "maxHold 40s": { maxHold: "40s", ttl: "10s", commandTimeout: "1s" },
  "no fence": { fence: false },
  fair: { fair: true },
  steal: { steal: true },
  "maxAttempts 3": { maxAttempts: 3, wait: MINUTE },
  "maxOutage 2s": { maxOutage: "2s", wait: MINUTE },
  "maxOutage 20s, ifAvailable": { maxOutage: "20s", ifAvailable: true },
};

/** Decides where the application gives its options. */
type Source = (options: AcquireOptions) => Partial<Record<"instance" | "withOptions" | "call", AcquireOptions>>;

export const SOURCES: Record<string, Source> = {
  call: (options) => ({ call: options }),
  instance: (options) => ({ instance: options }),
  withOptions: (options) => ({ withOptions: options }),
  "instance, then undefined"(options) {
    const blanks = Object.fromEntries(Object.keys(options).map((key) => [key, undefined]));
    return { instance: options, withOptions: blanks, call: blanks };
  },
};

export const ENTRY_POINTS: Record<string, EntryPoint> = {
  request: { call: ({ locks, name, options, work }) => locks.request(name, options, work) },
  "request with skipIfHeld": {
    supports: (_, { ifAvailable }) => !!ifAvailable,
    async call({ locks, name, options: { ifAvailable, ...options }, work }) {
      const result = await locks.request(name, { ...options, skipIfHeld: ifAvailable }, (lease) => {
        if (!lease) throw new Error("The callback ran without the lock");
        return work(lease);
      });
      return result ?? work(null);
    },
  },
  wrap: { call: ({ locks, name, options, work }) => locks.wrap(work, { name, ...options })({}) },
  locked: {
    call({ locks, name, options, work }) {
      // Its type allows only one name, but it forwards an array too.
      const decorate = locked({ name: name as string, locks, ...options }) as (method: Work, context: unknown) => Work;
      return decorate(work, { kind: "method" })({});
    },
  },
  acquire: {
    async call(call) {
      await using lease = await acquire(call);
      return await call.work(lease);
    },
  },
  restore: restoring((lease) => JSON.parse(JSON.stringify(lease.handOver())), "verify"),
  "restore from a token": restoring((lease) => ({ name: NAME, token: lease.handOver().token }), "extend"),
  respond: {
    async call({ locks, name, options, work }) {
      const response = await respond(locks, name, options, async (lease) => new Response(await work(lease)));
      return response.text();
    },
  },
  "respond with a stream": {
    async call({ locks, name, options, work }) {
      const bodyOf = (lease: Lease | null) =>
        new ReadableStream({ pull: (controller) => work(lease).then(() => controller.close()) });
      const response = await respond(locks, name, options, (lease) => new Response(bodyOf(lease)));
      return response.text();
    },
  },
  singleFlight: {
    supports: supportsSingleFlight,
    call: ({ locks, options, work }) => singleFlight(locks, NAME, { ...options, keep: "24h", share: false }, work),
  },
  "singleFlight with fresh": {
    supports: supportsSingleFlight,
    call: ({ locks, options, work }) =>
      singleFlight(locks, NAME, { ...options, fresh: true, keep: "10s", share: false }, work),
  },
  "singleFlight behind another call": {
    // If the first call ran its work, this one would only get the result.
    supports: (kind, options, situation) => supportsSingleFlight(kind, options) && !!situation.neverAcquires,
    call({ locks, options, work }) {
      const shared = { ...options, keep: "24h", share: true };
      singleFlight(locks, NAME, { ...shared, owner: "first" }, work).catch(() => {});
      return singleFlight(locks, NAME, shared, work);
    },
  },
  runScheduled: {
    supports: supportsScheduledRuns,
    call: ({ locks, options: { ifAvailable: _, ...options }, wait, work }) =>
      runScheduled(locks, NAME, { ...options, wait, cron: "0 * * * *" }, work),
  },
  schedule: {
    supports: supportsScheduledRuns,
    // The first run is due in a millisecond, and the schedule stops after it.
    async call({ locks, options: { ifAvailable: _, ...options }, wait, work, scene }) {
      const errors: unknown[] = [];
      const startupEndsAt = scene.clock.monotonic() + SECOND;
      function onError(error: unknown): void {
        // A new schedule first looks for a missed run. In an outage, that read fails, and the run that is due follows.
        if (isLockError(error, "BACKEND") && scene.clock.monotonic() <= startupEndsAt) return;

        errors.push(error);
        scene.abort();
      }
      scene.clock.jumpWall(-1);

      await schedule(locks, NAME, { ...options, wait, cron: "0 0 * * *", onError }, (lease) => {
        scene.abort();
        return work(lease);
      });
      if (errors.length > 0) throw errors[0];
    },
  },
  lockManager: {
    supports: (kind, { wait }) => !kind.names && !kind.isQuorum && !kind.sharing?.limit && wait === Infinity,
    call({ locks, options: { signal, ...options }, kind, work }) {
      const manager = lockManager(locks.withOptions(options), { clientId: "me" });
      return manager.request(NAME, { mode: kind.sharing?.mode ?? "exclusive", ...(signal && { signal }) }, () =>
        work({}),
      );
    },
  },
};

function acquire({ locks, name, options: { ifAvailable, ...options } }: Call): Promise<Lease | null> {
  return locks[ifAvailable ? "tryAcquire" : "acquire"](name, { ...options, renew: true });
}

function restoring(
  handOver: (lease: Lease) => { name: string; token: string },
  confirm: "verify" | "extend",
): EntryPoint {
  return {
    // The request that confirms the lease is a separate call, so a fault there is not one of the acquisition.
    supports: (kind, _, situation) => !kind.names && !situation.fault,
    async call(call) {
      const original = await acquire(call);
      if (!original) return call.work(null);

      const { ifAvailable: _, ...options } = call.options;
      await using lease = call.locks.restore(handOver(original), { ...options, renew: true });
      await lease[confirm]();
      return await call.work(lease);
    },
  };
}

function supportsSingleFlight({ names, sharing }: Kind, { ifAvailable, fence, fair, steal }: Options): boolean {
  return !(names || sharing || ifAvailable || fence === false || fair || steal);
}

/** They have their own default `wait`, and override most other options. */
function supportsScheduledRuns({ names, sharing }: Kind, { wait = 0, ...others }: Options): boolean {
  return !names && !sharing && wait >= SECOND && Object.keys(others).every((name) => ["ttl", "maxHold"].includes(name));
}
