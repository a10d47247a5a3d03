/** Reads the ports from the migration guides, so that the tests run what a reader would copy. */
import type { Redis } from "ioredis";
import { clientOptions, ioredis } from "../../../../adapters/ioredis.ts";
import { type AcquireOptions, isLockError, type Locks, type Transport } from "../../../../src/index.ts";
import { inlineCodeIn } from "../../../support/docs/markdown.ts";
import { AsyncFunction, findSample, sampleBody, toFunctionBody } from "../../../support/docs/samples.ts";
import { findTable } from "../../../support/docs/tables.ts";
import type { Work } from "./libraries.ts";

export const PAGE = "docs/migrating/libraries.md";
export const SET_NX_PAGE = "docs/migrating/index.md";

/** Runs the work under a lock. Rejects, or skips the work, if it cannot acquire the lock. */
export type Port = (locks: Locks, name: string, work: Work) => Promise<unknown>;

/** Part of each library's example. */
const EXAMPLES: Record<string, string> = {
  redlock: "redlock.using(",
  "redis-semaphore": "new Mutex(",
  "redlock-universal": "createLock({",
  "@upstash/lock": "new Lock(",
  "simple-redis-mutex": "lock(redis,",
  "SET NX": "redis.set(",
};

const SETUP = sampleBody(PAGE, "redis.duplicate(");
export const ACQUIRE_OR_NULL: string = sampleBody(SET_NX_PAGE, "function acquireOrNull");

/** The example that contains `part`. That of `SET NX` includes its page's setup. */
function findPort(part: string): string {
  if (part !== EXAMPLES["SET NX"]) return findSample(PAGE, part);

  return `${findSample(SET_NX_PAGE, "createLocks(").replace(/^const transport.*/m, "")}\n${findSample(SET_NX_PAGE, part)}`;
}

/** The prefix that the library's example passes to `createLocks`. */
export function prefixOf(library: string): string {
  const onlyPrefix = /createLocks\(.*{\s+prefix: "([^"]*)"\s+}\)/;
  const [, prefix] = onlyPrefix.exec(findPort(EXAMPLES[library] ?? library)) ?? [];
  if (prefix === undefined) throw new Error(`The port of ${library} has no createLocks with only a prefix`);

  return prefix;
}

/** Runs the page's setup on the application's client. `overrides` go after `clientOptions`. */
export function runSetup(redis: Redis, overrides: object = {}): Promise<{ lockClient: Redis; transport: Transport }> {
  const scope = { redis, ioredis, clientOptions: { ...clientOptions, ...overrides }, console: { error() {} } };
  const body = `${SETUP} return { lockClient, transport };`;

  return new AsyncFunction(...Object.keys(scope), body)(...Object.values(scope));
}

/** The options in the first cell of a table that consists of code and contains `part`. */
export function optionsInCell(page: string, part: string): AcquireOptions {
  const cell =
    findTable(page, part)
      .flat()
      .find((text) => text.includes(part)) ?? "";

  return new Function(`return { ${inlineCodeIn(cell).join(", ")} }`)();
}

export const SINGLE_ATTEMPT: AcquireOptions = optionsInCell(SET_NX_PAGE, "`wait: 0, maxOutage");
const SINGLE_ATTEMPT_OVER_REST = optionsInCell(SET_NX_PAGE, "`wait: 0, commandTimeout");

/** The example that contains `part`, without the paragraphs that port another call. */
function codeOfPort(part: string): string {
  const paragraphs = findPort(part).split("\n\n");
  const own = paragraphs.filter((code) => code.includes(part) || !code.includes("await "));

  return ACQUIRE_OR_NULL + toFunctionBody(own.join("\n"));
}

/** The port in the example that contains `part`, with its lock's name replaced. */
export function portInSample(part: string): Port {
  const code = codeOfPort(part);

  return (locks, name, work) => {
    const setup = { createLocks: () => locks, transport: {}, upstash() {}, redis: {}, isLockError };
    const scope = { ...setup, sendReport: work, rebuildCache: work };
    const body = code.replace(/"(report|cache)"/g, JSON.stringify(name));

    return new AsyncFunction(...Object.keys(scope), body)(...Object.values(scope));
  };
}

/** The options that the example with `part` passes to holdfast. */
export async function optionsInSample(part: string): Promise<AcquireOptions> {
  const options: AcquireOptions = {};
  function record(_name: unknown, given: AcquireOptions): AsyncDisposable {
    Object.assign(options, given);
    return { async [Symbol.asyncDispose]() {} };
  }
  const recorder = { acquire: record, tryAcquire: record, request: record };

  await portInSample(part)(recorder as never, "report", async () => {});
  return options;
}

/** A variant of an example: `method` with the example's options except `maxAttempts`, and with these changes. */
export function portWithOptions(part: string, method: "acquire" | "tryAcquire", changes: AcquireOptions): Port {
  const sampleOptions = optionsInSample(part);

  return async (locks, name, work) => {
    const options = { ...(await sampleOptions), maxAttempts: undefined, ...changes };

    await using lease = await locks[method](name, options);
    if (lease) await work();
  };
}

/** A single attempt over REST, with the example's `ttl`. */
export function singleAttemptOverRest(part: string): Port {
  const sampleOptions = optionsInSample(part);

  return async (locks, name, work) => {
    const { ttl } = await sampleOptions;

    await using lease = await locks.tryAcquire(name, { ttl, ...SINGLE_ATTEMPT_OVER_REST });
    if (lease) await work();
  };
}

/** The same call through `acquire`, which does not renew the lock because the example sets `ttl`. */
export function portWithoutRenewal(part: string): Port {
  const sampleOptions = optionsInSample(part);

  return async (locks, name, work) => {
    await using _lease = await locks.acquire(name, await sampleOptions);
    await work();
  };
}

/** The same call through the page's `acquireOrNull`, with these changes to its options. */
export function portWithNull(part: string, changes: AcquireOptions = {}): Port {
  const sampleOptions = optionsInSample(part);
  const body = `${ACQUIRE_OR_NULL} return acquireOrNull(name, options);`;
  const acquireOrNull = new AsyncFunction("locks", "isLockError", "name", "options", body);

  return async (locks, name, work) => {
    const options = { ...(await sampleOptions), ...changes };

    await using lease: AsyncDisposable | null = await acquireOrNull(locks, isLockError, name, options);
    if (lease) await work();
  };
}
