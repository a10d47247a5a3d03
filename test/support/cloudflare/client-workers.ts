import { fileURLToPath } from "node:url";
import type { Miniflare } from "miniflare";
import { afterAll, beforeAll } from "vitest";
import type { LockSnapshot } from "../../../src/index.ts";
import { type Call, call } from "../network/call.ts";
import { storageFolder } from "../servers/storage-folder.ts";
import { until } from "../until.ts";
import { bundleWorker } from "./bundle.ts";
import type { LockRequest, Reply, Steps } from "./entries/clients.ts";
import { DIRECT_SOCKET, QUIET, startWorkerd, workerOptionsFor } from "./workerd.ts";

/** One lock on one Worker. */
export interface WorkerLock {
  /** Sends a request on a new connection. */
  sendRequest(caller: string, more?: Partial<LockRequest>): Call<Reply>;
  steps(): Promise<Steps>;
  /** Resolves when all these callers have reached the step. */
  reached(step: keyof Steps, ...callers: string[]): Promise<void>;
  /**
   * Resolves when all these callers are waiting. That takes three replies each: to polls, or to two attempts and a
   * subscription.
   */
  waiting(...callers: string[]): Promise<void>;
  /** Lets current and future work finish. */
  finish(): Promise<unknown>;
  query(): Promise<LockSnapshot>;
}

type Subject = Pick<LockRequest, "call" | "name" | "objects">;

const pathOf = (file: string) => fileURLToPath(new URL(file, import.meta.url));
const ENTRIES = ["holdfast", "holdfast/durable-object", "holdfast/single-flight"];

function bundle(version: string): Promise<string> {
  const released = pathOf(`../../protocol/compat/released/${version}.js`);
  return bundleWorker({
    entryPoints: [pathOf("./entries/clients.ts")],
    alias: version === "today" ? {} : Object.fromEntries(ENTRIES.map((entry) => [entry, released])),
  });
}

function lockAt(url: URL, subject: Subject): WorkerLock {
  const send = <T>(path: string, more = {}) => call<T>(new URL(path, url), { ...subject, ...more });
  const steps = () => send<Steps>("/steps").answer;
  const taken = (step: keyof Steps, times: number, callers: string[]) =>
    until(async () => {
      const noted = (await steps())[step];
      return callers.every((caller) => noted.filter((each) => each === caller).length >= times);
    }, `${callers} did not reach "${step}"`);
  return {
    sendRequest: (caller, more) => send("/request", { caller, ...more }),
    steps,
    reached: (step, ...callers) => taken(step, 1, callers),
    waiting: (...callers) => taken("replied", 3, callers),
    finish: () => send("/finish").answer,
    query: () => send<LockSnapshot>("/query").answer,
  };
}

/**
 * Starts one workerd for a test file, with an entries/clients.ts Worker for each version ("today" or a released
 * commit). Each Worker has a binding to the objects of every version. Returns a function that selects a lock on a Worker,
 * by default the first.
 */
export function useClientWorkers(
  ...versions: [string, ...string[]]
): (subject: Subject, worker?: string) => WorkerLock {
  const urls = new Map<string, URL>();
  const objectsOf = (scriptName: string) => ({ className: "LocksObject", useSQLite: true, scriptName });
  let storage: ReturnType<typeof storageFolder>;
  let miniflare: Miniflare;
  beforeAll(async () => {
    storage = storageFolder();
    const workers = versions.map(async (name) => ({
      name,
      ...workerOptionsFor(await bundle(name)),
      compatibilityFlags: ["enable_request_signal"],
      durableObjects: {
        LOCKS: objectsOf(name),
        ...Object.fromEntries(versions.map((each) => [each, objectsOf(each)])),
      },
      ...DIRECT_SOCKET,
    }));
    miniflare = startWorkerd({
      workers: await Promise.all(workers),
      resourcePersistencePath: storage.path,
      ...QUIET,
    });
    for (const version of versions) urls.set(version, await miniflare.unsafeGetDirectURL(version));
  });
  afterAll(async () => {
    await miniflare?.dispose();
    storage?.remove();
  });
  return (subject, worker = versions[0]) => lockAt(urls.get(worker) as URL, subject);
}
