import { afterAll, beforeAll, inject } from "vitest";
import type { TestLock } from "../../support/redis/lock-inspector.ts";
import { until } from "../../support/until.ts";
import { type RestFixture, restFixture } from "../../support/upstash/fixture.ts";
import type { RestRequest } from "../../support/upstash/server.ts";
import { type Isolate, type Rest, startIsolate } from "./isolate.ts";

/** A workerd isolate, the REST server that it calls, and the Redis behind that server. */
export interface EdgeFixture {
  /** Waits until the lock is held. */
  held(lock: TestLock): Promise<void>;
  /** Waits until the lock is free. */
  free(lock: TestLock): Promise<void>;
  rest: RestFixture;
  /** The REST server's URL and token, and the key prefix. */
  address: Rest;
  isolate: Isolate;
  /** The requests received so far for this lock. */
  sent(lock: TestLock): RestRequest[];
}

/** Long enough for a TTL to expire on a busy machine. */
const TIME_LIMIT = 45_000;

/** Call this at the top of a test file. The result is populated before the tests run. */
export function edgeFixture(): EdgeFixture {
  const fixture = {} as EdgeFixture;
  const prefix = `${inject("redisPrefix")}edge:`;
  beforeAll(async () => {
    fixture.rest = await restFixture(prefix, { redisUrl: inject("redisUrl") });
    const { url, token } = fixture.rest.server;
    fixture.address = { url, token, prefix };
    fixture.isolate = await startIsolate(fixture.address);
    const isFree = async (lock: TestLock) => (await fixture.rest.holder(lock)) === null;
    fixture.held = (lock) => until(async () => !(await isFree(lock)), "nobody has the lock", TIME_LIMIT);
    fixture.free = (lock) => until(() => isFree(lock), "the lock is not free", TIME_LIMIT);
    fixture.sent = ({ about }) => fixture.rest.server.requests.filter(({ command }) => about(command));
  });
  afterAll(async () => {
    await fixture.isolate?.close();
    await fixture.rest?.close();
  });
  return fixture;
}

export function isRelease([command, script = ""]: string[]): boolean {
  return command === "EVAL" && script.includes("unrecorded");
}

export const sleep = (ms: number): Promise<void> => new Promise((resolve) => void setTimeout(resolve, ms));
