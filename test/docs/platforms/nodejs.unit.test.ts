/** Evaluates the two forms of `locks.ts` for Redis, as a deployment or a framework's build does. */
import * as os from "node:os";
import { expect, test, vi } from "vitest";
import { clientOptions } from "../../../adapters/ioredis.ts";
import { memory } from "../../../adapters/memory.ts";
import { createLocks, type Locks } from "../../../src/index.ts";
import { sampleExports } from "../../support/docs/samples.ts";

interface LazyFile {
  getLocks(): Locks;
  closeLocks(): Promise<void>;
}

function prepareImport(page: string, REDIS_URL: string | undefined) {
  const [connect, disconnect] = [vi.fn(), vi.fn()];
  class Redis {
    on = vi.fn();
    disconnect = disconnect;

    constructor(url: string) {
      connect(url);
    }
  }

  const modules = {
    "node:os": os,
    holdfast: { createLocks },
    "holdfast/ioredis": { clientOptions, ioredis: () => memory() },
    ioredis: { Redis },
  };
  const globals = { process: { env: { REDIS_URL, LOCK_PREFIX: "lock:" }, pid: 7 } };
  return { connect, disconnect, load: () => sampleExports<LazyFile>(page, "function closeLocks(", modules, globals) };
}

test.each([undefined, ""])("with REDIS_URL set to %j, locks.ts throws instead of using localhost", (url) => {
  const { connect, load } = prepareImport("docs/platforms/nodejs.md", url);

  expect(load).toThrow("REDIS_URL");
  expect(connect).not.toHaveBeenCalled();
});

test.each([undefined, ""])("with REDIS_URL set to %j, the file for builds only throws on first use", async (url) => {
  const { connect, load } = prepareImport("docs/platforms/frameworks.md", url);
  const { getLocks, closeLocks } = load();

  expect(getLocks).toThrow("REDIS_URL");
  expect(connect).not.toHaveBeenCalled();
  await closeLocks();
});

test("the file for builds connects once, and closeLocks closes its locks and their client", async () => {
  const { connect, disconnect, load } = prepareImport("docs/platforms/frameworks.md", "redis://redis.invalid");
  const { getLocks, closeLocks } = load();
  await getLocks().request("job", () => {});

  await closeLocks();

  await expect(getLocks().acquire("job")).rejects.toMatchObject({ code: "CLOSED" });
  expect([connect.mock.calls.length, disconnect.mock.calls.length]).toEqual([1, 1]);
});

test("the file for builds names its process as the owner", async () => {
  const { getLocks } = prepareImport("docs/platforms/frameworks.md", "redis://redis.invalid").load();

  const { holders } = await getLocks().request("job", () => getLocks().query("job"));

  expect(holders).toMatchObject([{ owner: `${os.hostname()}:7` }]);
});
