import type { Transport } from "../../../../src/index.ts";
import { withDoubledReleases } from "../../../support/stores/doubled-releases.ts";
import type { Version } from "../versions.ts";

/**
 * Exercises every operation of a Durable Object, in each state that it can be in. Returns what the application saw, which
 * does not depend on timing.
 */
export async function scenario(version: Version, transport: Transport): Promise<unknown[]> {
  const { createLocks, deleteResult, lastRun, runScheduled, singleFlight } = version;
  const options = { ttl: "5m", wait: "1m", commandTimeout: "1m" } as const;
  const locks = createLocks(transport, { ...options, prefix: "a:" });
  const silent = { ...transport, wakeups: undefined };
  const polling = createLocks(silent, { ...options, prefix: "b:" });
  const results: unknown[] = [];

  for (const each of [locks, polling]) {
    async function describeLock(name: string) {
      const { held, kept, holders } = await each.query(name);
      return { name, held, kept, holders: holders.map(({ owner, mode, weight }) => ({ owner, mode, weight })) };
    }

    const lease = await each.acquire("one", { owner: "worker 7" });
    results.push(await each.tryAcquire("one"), await describeLock("one"));
    const next = [each.acquire("one"), each.acquire("one", { fair: true }), each.acquire("one", { fair: true })];
    const all = next.map((wait) => wait.then((waited) => waited.release()));
    await new Promise((resolve) => setTimeout(resolve, 200));
    results.push(await describeLock("one"));
    await lease.extend("6m");
    results.push(await lease.verify(), await lease.release(), await Promise.all(all), await lease.release());

    results.push(await (await each.acquire("unfenced", { fence: false })).release());
    results.push(await (await each.acquire("kept", { minHold: "1m" })).release(), await describeLock("kept"));
    results.push(await each.request(["one", "two"], ({ names }) => names));

    const robbed = await each.acquire("stolen");
    const thief = await each.acquire("stolen", { steal: true });
    results.push(thief.fence > robbed.fence, await robbed.verify());
    results.push(await each.forceRelease("stolen"), await thief.release());

    const shared = { limit: 2 };
    const both = [await each.acquire("shared", shared), await each.acquire("shared", shared)];
    const third = each.acquire("shared", shared);
    results.push(await describeLock("shared"));
    for (const holder of both) {
      await holder.extend("6m");
      results.push(await holder.release());
    }
    results.push(await (await third).release());

    const weighted = { limit: 5, weight: 3 };
    const heavy = await each.acquire("weighted", { ...weighted, owner: "worker 8" });
    const nextHeavy = each.acquire("weighted", { ...weighted, minHold: "1m" });
    await heavy.extend("6m");
    results.push(await describeLock("weighted"), await heavy.release());
    results.push(await (await nextHeavy).release(), await each.tryAcquire("weighted", weighted));

    results.push(await singleFlight(each, "flight", { keep: "1m" }, () => "a result"));
    results.push(await singleFlight(each, "flight", { keep: "1m" }, () => "another"));
    results.push(await singleFlight(each, "flight", { keep: "1m", fresh: true }, () => "a later result"));
    await deleteResult(each, "flight");
    results.push(await singleFlight(each, "flight", { keep: "1m" }, () => "a new result"));

    const run = { at: new Date(Math.floor(Date.now() / 60_000) * 60_000), owner: "worker 9" };
    results.push(await lastRun(each, "report"));
    results.push(await runScheduled(each, "report", run, () => {}), await runScheduled(each, "report", run, () => {}));
    results.push((await lastRun(each, "report"))?.owner);
  }

  const doubling = createLocks(withDoubledReleases(transport), { ...options, prefix: "c:" });
  for (const kind of [{}, { fence: false }, { limit: 2 }]) await doubling.request("doubled", kind, () => {});

  return results;
}
