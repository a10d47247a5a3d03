import { describe } from "vitest";
import { conformance } from "../../../src/conformance/index.ts";
import { REST_CLIENTS } from "../../support/redis/clients.ts";
import { testConformance } from "../../support/redis/conformance.ts";
import { overRest } from "../../support/upstash/over-rest.ts";

// The REST servers share this process, which accepts one connection per turn of its event loop. With many tests at a
// time, a request can then take longer than a TTL on a busy machine.
const concurrency = 10;

for (const [name, speak] of Object.entries(REST_CLIENTS))
  describe(name, () =>
    testConformance(overRest(speak), { concurrency, suite: name === "REST" ? undefined : conformance }),
  );

// Other servers for the same protocol may lack the flag that lets scripts run concurrently.
describe("REST, emulator without script flags", () =>
  testConformance(overRest(REST_CLIENTS.REST, { keyLocking: "refuse" }), {
    concurrency,
    only: /^(port|locks|basics|release|replays|keys):/,
  }));
