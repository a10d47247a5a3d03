import { afterAll, beforeAll, inject } from "vitest";
import type { Subject } from "../../../support/key-ring.ts";
import { until } from "../../../support/redis-process.ts";
import { type RestBench, restBench } from "../../../support/rest-bench.ts";
import type { RestRequest } from "../../../support/rest-server.ts";
import { type Isolate, type Rest, startIsolate } from "./isolate.ts";

/** A workerd isolate, the REST server that it calls, and the Redis behind that server. */
export interface EdgeBench {
  /** Waits until the lock is held. */
  held(lock: Subject): Promise<void>;
  /** Waits until the lock is free. */
  free(lock: Subject): Promise<void>;
  rest: RestBench;
  /** The REST server's URL and token, and the key prefix. */
  address: Rest;
  isolate: Isolate;
  /** The requests received so far for this lock. */
  sent(lock: Subject): RestRequest[];
}

/** Long enough for a TTL to expire on a busy machine. */
const TIME_LIMIT = 45_000;

/** Call this at the top of a test file. The result is populated before the tests run. */
export function edgeBench(): EdgeBench {
  const bench = {} as EdgeBench;
  const prefix = `${inject("redisPrefix")}edge:`;
  beforeAll(async () => {
    bench.rest = await restBench(prefix, { redisUrl: inject("redisUrl") });
    const { url, token } = bench.rest.server;
    bench.address = { url, token, prefix };
    bench.isolate = await startIsolate(bench.address);
    const isFree = async (lock: Subject) => (await bench.rest.holder(lock)) === null;
    bench.held = (lock) => until(async () => !(await isFree(lock)), "nobody has the lock", TIME_LIMIT);
    bench.free = (lock) => until(() => isFree(lock), "the lock is not free", TIME_LIMIT);
    bench.sent = ({ about }) => bench.rest.server.requests.filter(({ command }) => about(command));
  });
  afterAll(async () => {
    await bench.isolate?.close();
    await bench.rest?.close();
  });
  return bench;
}

/** Whether a command is a release: `DELEX`, or the equivalent script. */
export function isRelease([command, script = ""]: string[]): boolean {
  return command === "DELEX" || (command === "EVAL" && script.includes("unrecorded"));
}

export const sleep = (ms: number): Promise<void> => new Promise((resolve) => void setTimeout(resolve, ms));
