import { lastRun, runScheduled } from "../../../../src/cron.ts";
import { createLocks, type Transport } from "../../../../src/index.ts";
import { deleteResult, singleFlight } from "../../../../src/single-flight.ts";
import { withDoubledReleases } from "../../../support/stores/doubled-releases.ts";

/** Exercises every operation of a Durable Object, in each state that it can be in. */
export async function scenario(transport: Transport): Promise<void> {
  const options = { ttl: "5m", wait: "1m" } as const;
  const locks = createLocks(transport, { ...options, prefix: "a:" });
  const silent = { ...transport, wakeups: undefined };
  const polling = createLocks(silent, { ...options, prefix: "b:" });

  for (const each of [locks, polling]) {
    const lease = await each.acquire("one", { owner: "worker 7" });
    await each.tryAcquire("one");
    await each.query("one");
    const next = [each.acquire("one"), each.acquire("one", { fair: true }), each.acquire("one", { fair: true })];
    const all = next.map((wait) => wait.then((waited) => waited.release()));
    await new Promise((resolve) => setTimeout(resolve, 200));
    await each.query("one");
    await lease.extend("6m");
    await lease.verify();
    await lease.release();
    await Promise.all(all);
    await lease.release();

    await (await each.acquire("unfenced", { fence: false })).release();
    await (await each.acquire("kept", { minHold: "1m" })).release();
    await each.query("kept");
    await each.request(["one", "two"], () => {});

    const robbed = await each.acquire("stolen");
    const thief = await each.acquire("stolen", { steal: true });
    await robbed.verify();
    await each.forceRelease("stolen");
    await thief.release();

    const shared = { limit: 2 };
    const both = [await each.acquire("shared", shared), await each.acquire("shared", shared)];
    const third = each.acquire("shared", shared);
    await each.query("shared");
    for (const holder of both) {
      await holder.extend("6m");
      await holder.release();
    }
    await (await third).release();

    const weighted = { limit: 5, weight: 3 };
    const heavy = await each.acquire("weighted", { ...weighted, owner: "worker 8" });
    const nextHeavy = each.acquire("weighted", { ...weighted, minHold: "1m" });
    await heavy.extend("6m");
    await each.query("weighted");
    await heavy.release();
    await (await nextHeavy).release();
    await each.tryAcquire("weighted", weighted);

    await singleFlight(each, "flight", { keep: "1m" }, () => "a result");
    await singleFlight(each, "flight", { keep: "1m" }, () => "another");
    await singleFlight(each, "flight", { keep: "1m", fresh: true }, () => "a later result");
    await deleteResult(each, "flight");

    await lastRun(each, "report");
    await runScheduled(each, "report", { every: "1h" }, () => {});
    await runScheduled(each, "report", { every: "1h" }, () => {});
    await lastRun(each, "report");
  }

  const doubling = createLocks(withDoubledReleases(transport), { ...options, prefix: "c:" });
  for (const kind of [{}, { fence: false }, { limit: 2 }]) await doubling.request("doubled", kind, () => {});
}
