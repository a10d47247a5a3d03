// Evaluates the Workers walkthrough's `locks.ts`, as a framework's build and a Worker do.
import { describe, expect, test, vi } from "vitest";
import { durableObject } from "../../../../adapters/durable-object.ts";
import { upstash } from "../../../../adapters/upstash.ts";
import { createLocks, type Locks } from "../../../../src/index.ts";
import { sampleExports } from "../../../support/docs/samples.ts";
import { WORKER_ADAPTERS, WORKERS_PAGE, type WorkerAdapter } from "../../../support/docs/walkthroughs.ts";
import { env, waitUntil } from "../../../support/docs/workers-module.ts";

function importLocks(adapter: WorkerAdapter, workerEnv: object): { getLocks(): Locks } {
  return sampleExports(WORKERS_PAGE, `createLocks(${adapter}`, {
    "cloudflare:workers": { env: workerEnv, waitUntil },
    holdfast: { createLocks },
    "holdfast/durable-object": { durableObject },
    "holdfast/upstash": { upstash },
  });
}

describe.for(WORKER_ADAPTERS)("with %s", (adapter) => {
  test("importing locks.ts does not read env", () => {
    const get = vi.fn(Reflect.get);

    importLocks(adapter, new Proxy(env, { get }));

    expect(get).not.toHaveBeenCalled();
  });

  test("getLocks creates the locks once", () => {
    const { getLocks } = importLocks(adapter, env);

    expect(getLocks()).toBe(getLocks());
  });
});

test("on Upstash, getLocks refuses to guess the prefix of an environment that does not repeat it", () => {
  const { getLocks } = importLocks("upstash", { ...env, LOCK_PREFIX: undefined });

  expect(getLocks).toThrow("LOCK_PREFIX");
});
