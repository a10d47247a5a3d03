// Evaluates the Workers walkthrough's `locks.ts`, as a framework's build and a Worker do.
import { describe, expect, test, vi } from "vitest";
import { durableObject } from "../../../adapters/durable-object.ts";
import { upstash } from "../../../adapters/upstash.ts";
import { createLocks, type Locks } from "../../../src/index.ts";
import { sampleExports } from "../../support/docs/samples.ts";
import { WORKER_ADAPTERS, WORKERS_PAGE } from "../../support/docs/walkthroughs.ts";
import { env, waitUntil } from "../samples/workers-module.ts";

describe.for(WORKER_ADAPTERS)("with %s", (adapter) => {
  function importLocks(workerEnv: object): { getLocks(): Locks } {
    return sampleExports(WORKERS_PAGE, `createLocks(${adapter}`, {
      "cloudflare:workers": { env: workerEnv, waitUntil },
      holdfast: { createLocks },
      "holdfast/durable-object": { durableObject },
      "holdfast/upstash": { upstash },
    });
  }

  test("importing locks.ts does not read env", () => {
    const get = vi.fn(Reflect.get);

    importLocks(new Proxy(env, { get }));

    expect(get).not.toHaveBeenCalled();
  });

  test("getLocks creates the locks once", () => {
    const { getLocks } = importLocks(env);

    expect(getLocks()).toBe(getLocks());
  });
});
