// Checks the counts of requests and commands in docs/internals/benchmarks.md.
import { Lock } from "@upstash/lock";
import { Redis } from "@upstash/redis";
import { onTestFinished, test } from "vitest";
import { poseAsWorkerd } from "../../support/cloudflare/pose-as-workerd.ts";
import { expectRows } from "../../support/docs/tables.ts";
import { startRedis } from "../../support/servers/redis.ts";
import { startRestServer } from "../../support/upstash/server.ts";
import { LIMITS, mostRequests, SETUPS } from "./mixed-callers.ts";

test("a Worker behind a service's callers sends as many requests as the manual says", async () => {
  using _workerd = poseAsWorkerd();
  const rows: string[][] = [];
  for (const setup of SETUPS) {
    const counts = await Promise.all(LIMITS.map((limit) => mostRequests(setup, limit)));
    rows.push([setup.label, ...counts.map(String)]);
  }

  expectRows("docs/internals/benchmarks.md", rows);
});

test("the comparison with @upstash/lock has the commands that it bills", async () => {
  const backend = await startRedis();
  const server = await startRestServer({ redisUrl: backend.url });
  onTestFinished(() => server.close().then(() => backend.stop()));
  const redis = new Redis({ url: server.url, token: server.token });
  const billed = async (work: () => Promise<unknown>) => String((await server.countBilled(work)).billed);
  const newLock = () => new Lock({ redis, id: "job", lease: 600_000, retry: { attempts: 1, delay: 0 } });
  const lock = newLock();
  const cycle = await billed(() => lock.acquire().then(() => lock.release()));
  await lock.acquire();
  const renewal = await billed(() => lock.extend(1000));
  const poll = await billed(() => newLock().acquire());

  // reference/upstash-costs.test.ts counts holdfast's rows.
  expectRows("docs/internals/benchmarks.md", [["@upstash/lock", cycle, poll, renewal]]);
});
