import { expect, test } from "vitest";
import { measureCrash } from "../../support/failover/crash.ts";
import { survivesFailovers } from "./survives-failovers.ts";

test.concurrent.each([1, 2])(
  "repeated Sentinel failovers admit a second holder with every client, unless replicas is %i",
  (replicas) =>
    survivesFailovers(["ioredis 5", "ioredis 6", "node-redis 6"], {
      replicas,
      failovers: 10,
      processes: 3,
    }),
  600_000,
);

test('only replicas: "all" is both safe and available if the old primary stays down', async () => {
  const clients = ["ioredis 5", "ioredis 6", "node-redis 6"] as const;
  const [unprotected, counted, ...all] = await measureCrash(
    [
      { client: "ioredis 6", replicas: 0 },
      { client: "ioredis 6", replicas: 1 },
      ...clients.map((client) => ({ client, replicas: "all" as const })),
    ],
    { detection: 3000, ttl: 30_000 },
  );
  expect(unprotected).toMatchObject({ overlaps: 5, lost: 5 });
  expect(counted).toEqual({ overlaps: 0, holders: 5, lost: 5, outage: undefined });
  expect(all).toEqual(clients.map(() => ({ overlaps: 0, holders: 10, lost: 0, outage: expect.any(Number) })));
});
