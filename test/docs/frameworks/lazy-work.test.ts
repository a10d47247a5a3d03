/** Runs the interceptor of docs/start/common-mistakes.md in NestJS. */
import "reflect-metadata";
import { setTimeout as sleep } from "node:timers/promises";
import type { CallHandler } from "@nestjs/common";
import { InterceptorsConsumer } from "@nestjs/core/interceptors/index.js";
import { from, lastValueFrom, type Observable } from "rxjs";
import { expect, test } from "vitest";
import { memory } from "../../../adapters/memory.ts";
import { createLocks } from "../../../src/index.ts";
import { AsyncFunction, sampleBody } from "../../support/docs/samples.ts";

const NAME = "account:7";

test("behind the interceptor, the handler holds the lock", async () => {
  await using locks = createLocks(memory());
  const body = sampleBody("docs/start/common-mistakes.md", "lastValueFrom(");
  function intercept(_context: unknown, next: CallHandler): Promise<never> {
    const scope = { locks, name: NAME, next, from, lastValueFrom };
    return new AsyncFunction(...Object.keys(scope), body)(...Object.values(scope));
  }
  async function handle(): Promise<string> {
    await sleep(10);
    return (await locks.query(NAME)).held ? "held" : "free";
  }

  // This is how Nest calls a route's handler.
  const response = await new InterceptorsConsumer().intercept([{ intercept }], [], {}, handle, handle);

  expect(await lastValueFrom(response as Observable<string>)).toBe("held");
});
