// The faults that a call outlasts, or gives up on, because of `maxOutage`.
import { setTimeout as sleep } from "node:timers/promises";
import { expect, vi } from "vitest";
import { failsWith } from "../../support/outcome.ts";
import { type Cell, fillPool, openTimed, POOL_SIZE } from "./cell.ts";
import { type Fixture, uniquePrefix } from "./fixture.ts";
import type { Scale } from "./scales.ts";

interface CronOptions {
  skipIfHeld: true;
  maxOutage: number;
  minHold: number;
}

/** Longer than a test may take. */
const ENDLESS = "10m";

/** At full scale, these are the manual's options. */
function cronOptions({ patience, maxOutage, minHold }: Scale): CronOptions {
  return { skipIfHeld: true, maxOutage: patience ?? maxOutage, minHold };
}

export async function cronBlip(cell: Cell): Promise<void> {
  const prefix = uniquePrefix();
  await using first = await openTimed(cell, { prefix });
  await using second = await openTimed(cell, { prefix });
  const instances = [first, second];
  const onBoth = <T>(step: (instance: Fixture) => Promise<T>) => Promise.all(instances.map(step));
  await onBoth(({ warm }) => warm(POOL_SIZE));

  await onBoth(({ proxy }) => proxy.refuse());
  // A client that queues commands while it reconnects would hide a blip that ended before the first failure.
  const blip = Promise.all([onBoth(({ nextEvent }) => nextEvent("failed")), sleep(cell.scale.blip)]);
  const job = vi.fn();
  const runs = onBoth(({ locks }) => locks.request("job", cronOptions(cell.scale), job));
  await Promise.race([blip, runs]);

  await onBoth(({ proxy }) => proxy.listen());
  await runs;
  expect(job).toHaveBeenCalledOnce();
}

export async function cronSilent(cell: Cell): Promise<void> {
  const { client, server, scale } = cell;
  await using fixture = await openTimed(cell);
  // The call only has time for a few requests, and cannot choose which of a large pool's connections `fetch` uses.
  if (server.isHttp) await fixture.warm(1);
  else await fillPool(fixture, server);

  // As with the defaults, a plain single attempt would end before the client gives up on its connection.
  const options = { ...cronOptions(scale), commandTimeout: scale.responseTimeout / 2 };
  // More patience would only delay a known failure.
  if (client.limits?.cronSilent) options.maxOutage = scale.maxOutage;

  fixture.proxy.forget();
  const job = vi.fn();
  await fixture.locks.request("job", options, job);
  expect(job).toHaveBeenCalledOnce();
}

export async function outageDuringWait(cell: Cell): Promise<void> {
  const prefix = uniquePrefix();
  await using holder = await openTimed(cell, { prefix });
  await using waiter = await openTimed(cell, { prefix });
  await holder.locks.acquire("job", { ttl: ENDLESS, wait: "1m" });
  await waiter.warm(POOL_SIZE);

  const sawHolder = waiter.nextEvent("waiting").then(() => true);
  const waiting = waiter.locks.acquire("job", { wait: ENDLESS, maxOutage: cell.scale.maxOutage });
  expect(await Promise.race([sawHolder, waiting])).toBe(true);

  await Promise.all([waiter.proxy.refuse(), failsWith("BACKEND", waiting)]);

  // Otherwise closing the locks would wait for the cleanup of the queue entry.
  await waiter.proxy.listen();
}
