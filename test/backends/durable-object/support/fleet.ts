import type { Readable } from "node:stream";
import { fileURLToPath } from "node:url";
import { build } from "esbuild";
import { Miniflare } from "miniflare";
import { afterAll, beforeAll } from "vitest";
import type { LockSnapshot } from "../../../../src/index.ts";
import { until } from "../../../support/redis-process.ts";
import { type Call, call } from "../../edge/support/isolate.ts";
import type { Reply, Steps, Visit } from "../workers/visitors.ts";
import { storageFolder } from "./site.ts";

/** One name at one Worker. */
export interface Page {
  /** Sends a request on a connection of its own. */
  visit(visitor: string, more?: Partial<Visit>): Call<Reply>;
  steps(): Promise<Steps>;
  /** Resolves when all these visitors have taken the step. */
  reached(step: keyof Steps, ...visitors: string[]): Promise<void>;
  /** Resolves when all these visitors wait: each has three replies, to polls or to two attempts and a subscription. */
  waiting(...visitors: string[]): Promise<void>;
  /** Lets the work end, now and from now on. */
  finish(): Promise<unknown>;
  query(): Promise<LockSnapshot>;
}

type Subject = Pick<Visit, "call" | "name" | "objects">;

const pathOf = (file: string) => fileURLToPath(new URL(file, import.meta.url));
const ENTRIES = ["holdfast", "holdfast/durable-object", "holdfast/single-flight"];

async function bundle(version: string): Promise<string> {
  const released = pathOf(`../../../protocol/compat/released/${version}.js`);
  const { outputFiles } = await build({
    entryPoints: [pathOf("../workers/visitors.ts")],
    alias: version === "today" ? {} : Object.fromEntries(ENTRIES.map((entry) => [entry, released])),
    bundle: true,
    write: false,
    format: "esm",
    logLevel: "silent",
  });
  return outputFiles[0]?.text ?? "";
}

function pageAt(url: URL, subject: Subject): Page {
  const send = <T>(path: string, more = {}) => call<T>(new URL(path, url), { ...subject, ...more });
  const steps = () => send<Steps>("/steps").answer;
  const taken = (step: keyof Steps, times: number, visitors: string[]) =>
    until(async () => {
      const noted = (await steps())[step];
      return visitors.every((visitor) => noted.filter((each) => each === visitor).length >= times);
    }, `${visitors} did not reach "${step}"`);
  return {
    visit: (visitor, more) => send("/visit", { visitor, ...more }),
    steps,
    reached: (step, ...visitors) => taken(step, 1, visitors),
    waiting: (...visitors) => taken("replied", 3, visitors),
    finish: () => send("/finish").answer,
    query: () => send<LockSnapshot>("/query").answer,
  };
}

/**
 * One workerd for the tests of a file, with a Worker of workers/visitors.ts for each version: "today", or a released commit.
 * Each Worker has a binding to the objects of each version. Returns the pages of a Worker, by default of the first.
 */
export function fleet(...versions: [string, ...string[]]): (subject: Subject, worker?: string) => Page {
  const urls = new Map<string, URL>();
  const objectsOf = (scriptName: string) => ({ className: "LocksObject", useSQLite: true, scriptName });
  let storage: ReturnType<typeof storageFolder>;
  let miniflare: Miniflare;
  beforeAll(async () => {
    storage = storageFolder();
    const workers = versions.map(async (name) => ({
      name,
      modules: [{ type: "ESModule" as const, path: "index.mjs", contents: await bundle(name) }],
      compatibilityDate: "2026-07-01",
      compatibilityFlags: ["enable_request_signal"],
      durableObjects: {
        LOCKS: objectsOf(name),
        ...Object.fromEntries(versions.map((each) => [each, objectsOf(each)])),
      },
      // Past miniflare's own Worker, so that this one sees a visitor leave.
      unsafeDirectSockets: [{ host: "127.0.0.1", port: 0 }],
    }));
    miniflare = new Miniflare({
      cf: false,
      workers: await Promise.all(workers),
      durableObjectsPersist: storage.path,
      handleRuntimeStdio: (...streams: Readable[]) => streams.forEach((stream) => void stream.resume()),
    });
    for (const version of versions) urls.set(version, await miniflare.unsafeGetDirectURL(version));
  });
  afterAll(async () => {
    await miniflare?.dispose();
    storage?.remove();
  });
  return (subject, worker = versions[0]) => pageAt(urls.get(worker) as URL, subject);
}
