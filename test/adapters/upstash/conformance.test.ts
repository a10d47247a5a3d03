import { describe } from "vitest";
import { REST_CLIENTS } from "../../support/redis/clients.ts";
import { testConformance } from "../../support/redis/conformance.ts";
import { CLIENT_SUITE } from "../../support/short-suite.ts";
import { overRest } from "../../support/upstash/over-rest.ts";

// The REST servers share this process, which accepts one connection per turn of its event loop. With many tests at a
// time, a request can then take longer than a TTL on a busy machine.
const concurrency = 10;

for (const [name, speak] of Object.entries(REST_CLIENTS))
  describe(name, () =>
    testConformance(overRest(speak), { concurrency, only: name === "REST" ? undefined : CLIENT_SUITE }),
  );

// Other servers for the same protocol may lack DELEX and the flag that lets scripts run concurrently.
describe("REST, emulator without DELEX or script flags", () =>
  testConformance(overRest(REST_CLIENTS.REST, { delex: false, keyLocking: "refuse" }), {
    concurrency,
    only: /^(port|basics|release|replays|keys):/,
  }));
