/** Runs the interceptors of docs/start/common-mistakes.md in NestJS. */
import "reflect-metadata";
import { setTimeout as sleep } from "node:timers/promises";
import type { CallHandler } from "@nestjs/common";
import { InterceptorsConsumer } from "@nestjs/core/interceptors/index.js";
import { from, lastValueFrom, type Observable } from "rxjs";
import { expect, onTestFinished, test } from "vitest";
import { memory } from "../../../adapters/memory.ts";
import { createLocks } from "../../../src/index.ts";
import { AsyncFunction, sampleBody } from "../../support/docs/samples.ts";

const NAME = "account:7";

/** Returns a function that runs the example with this comment, and work that records whether the lock is held. */
function setUp(comment: string) {
  const locks = createLocks(memory());
  onTestFinished(() => locks.close());

  function runSample(globals: object): Promise<never> {
    const scope = { locks, name: NAME, ...globals };
    const body = sampleBody("docs/start/common-mistakes.md", comment);
    return new AsyncFunction(...Object.keys(scope), body)(...Object.values(scope));
  }

  const wasHeld: boolean[] = [];
  async function work(): Promise<string> {
    await sleep(10);
    wasHeld.push((await locks.query(NAME)).held);
    return "done";
  }

  return { runSample, work, wasHeld };
}

test.each([
  { comment: "Wrong: Nest subscribes", isHeld: false },
  { comment: "Right, with from", isHeld: true },
])('behind the interceptor "$comment", the handler holds the lock: $isHeld', async ({ comment, isHeld }) => {
  const { runSample, work, wasHeld } = setUp(comment);
  const interceptor = { intercept: (_context: unknown, next: CallHandler) => runSample({ next, from, lastValueFrom }) };

  // This is how Nest calls a route's handler.
  const response = await new InterceptorsConsumer().intercept([interceptor], [], {}, work, work);

  expect(await lastValueFrom(response as Observable<string>)).toBe("done");
  expect(wasHeld).toEqual([isHeld]);
});
