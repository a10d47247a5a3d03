// Runs random programs whose callbacks throw or call back into the library, in virtual time.
import { expect, test } from "vitest";
import { fuzz } from "../../../support/random/fuzz.ts";
import { Application } from "./application.ts";
import { COMMAND_TIMEOUT, type Program, program, TTL } from "./program.ts";
import { APPLICATION_ERROR, World } from "./world.ts";

/** A program that has not ended after this many milliseconds hangs. */
const HORIZON = 50 * TTL;

async function runToEnd(world: World, { instances }: Program): Promise<void> {
  for (const instance of instances) new Application(world, instance).start();
  while (world.unsettled.size > 0 && world.now < HORIZON) await world.clock.advance(COMMAND_TIMEOUT);

  for (const { what } of world.unsettled) world.fail(`${what} hangs`);
}

async function checkLeftovers(world: World): Promise<void> {
  const { clock } = world;

  // The cleanup of a wait can still be in flight, and a release that moves to the background finishes its backoff first.
  await clock.advance(TTL / 3);
  if (clock.pending.referenced > 0) world.fail("a timer keeps the process alive");
  const unreleased = world.heldLocks.filter((key) => !world.leftToExpire.has(key));
  if (world.isHealthy && unreleased.length > 0) world.fail(`${unreleased} was not released`);

  await clock.advance(2 * TTL);
  if (clock.pending.count > 0) world.fail("a timer is left");
  if (world.heldLocks.length > 0) world.fail(`${world.heldLocks} has not expired`);
}

async function findViolations(plan: Program): Promise<string[]> {
  const world = new World(plan);

  // Vitest would report these too, but without the program that has caused them.
  const onRejection = (reason: unknown) => world.fail(`an unhandled rejection: ${reason}`);
  process.on("unhandledRejection", onRejection);
  process.setUncaughtExceptionCaptureCallback((error) => {
    // Node.js reports the error of an abort listener in this way.
    if (error !== APPLICATION_ERROR) world.fail(`an uncaught exception: ${error}`);
  });

  try {
    await runToEnd(world, plan);
    await checkLeftovers(world);
    return world.violations;
  } finally {
    process.off("unhandledRejection", onRejection);
    process.setUncaughtExceptionCaptureCallback(null);
  }
}

test("callbacks may throw or call any method", { timeout: 900_000 }, async () => {
  await fuzz(4000, program, async (plan) => {
    expect(await findViolations(plan)).toEqual([]);
  });
});
