// Runs the whole conformance suite with every client and server version. For most clients, `npm test -- --mode all` runs only the short form.
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import { getWithConda } from "../../support/install/conda.ts";
import { rejection } from "../../support/outcome.ts";
import { CLIENTS, CLUSTER_CLIENTS, REST_CLIENTS } from "../../support/redis/clients.ts";
import { testClusterConformance, testConformance } from "../../support/redis/conformance.ts";
import { ADVICE } from "../../support/redis/refusal-advice.ts";
import { refusalsOf } from "../../support/redis/server-refusals.ts";
import { spawnRedis } from "../../support/servers/redis-process.ts";
import { overRest } from "../../support/upstash/over-rest.ts";
import { virtualLocks } from "../../support/virtual/locks.ts";

// bun/bun.long.test.ts runs the whole suite inside Bun.
const { Bun, ...clients } = CLIENTS;

for (const [name, connect] of Object.entries(clients)) describe(name, () => testConformance(connect));
for (const [name, connect] of Object.entries(CLUSTER_CLIENTS))
  describe(`${name}, Cluster`, () => testClusterConformance(connect, { withFair: name === "ioredis 6" }));
for (const [name, speak] of Object.entries(REST_CLIENTS))
  describe(name, () => testConformance(overRest(speak), { withFair: name === "REST" }));

/** The conda-forge packages that the suites run against, in addition to the installed server. */
const VERSIONS = ["redis-server=6.2", "redis-server=7.4", "redis-server=8", "valkey-server=9"];

for (const name of VERSIONS) {
  const binary = await getWithConda(name, name.replace(/=.*/, ""));
  const server = await spawnRedis(binary);
  describe(name, () => {
    describe("over TCP", () => testConformance(CLIENTS["ioredis 6"], { withFair: true }, server.url));
    describe("over REST", () => testConformance(overRest(REST_CLIENTS.REST, { keyLocking: "refuse" }), {}, server.url));
    test("its error messages are recognized", () => understands(binary));
    afterAll(() => server.stop());
  });
}

async function understands(binary: string): Promise<void> {
  const dir = mkdtempSync(join(tmpdir(), "holdfast-refusals-"));
  try {
    const said = Object.entries(await refusalsOf(binary, dir));
    const advised = said.map(async ([cause, words]) => {
      const { locks, network } = virtualLocks();
      network.treat = () => ({ refuses: new Error(words) });
      const { message } = (await rejection(locks.tryAcquire("x"))) as Error;
      return message.endsWith(`. ${ADVICE[cause]?.advice}.`) ? [] : [`${cause}: ${message}`];
    });
    expect((await Promise.all(advised)).flat()).toEqual([]);
  } finally {
    rmSync(dir, { recursive: true });
  }
}
