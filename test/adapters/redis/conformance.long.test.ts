// Runs the whole conformance suite with every client. For most clients, `npm test -- --all` runs only the short form.
import { describe } from "vitest";
import { CLIENTS, CLUSTER_CLIENTS, REST_CLIENTS } from "../../support/redis/clients.ts";
import { testClusterConformance, testConformance } from "../../support/redis/conformance.ts";
import { overRest } from "../../support/upstash/over-rest.ts";

// bun/bun.long.test.ts runs the whole suite inside Bun.
const { Bun, ...clients } = CLIENTS;

for (const [name, connect] of Object.entries(clients)) describe(name, () => testConformance(connect));
for (const [name, connect] of Object.entries(CLUSTER_CLIENTS))
  describe(`${name}, Cluster`, () => testClusterConformance(connect, { withFair: name === "ioredis 6" }));
for (const [name, speak] of Object.entries(REST_CLIENTS))
  describe(name, () => testConformance(overRest(speak), { withFair: name === "REST" }));
