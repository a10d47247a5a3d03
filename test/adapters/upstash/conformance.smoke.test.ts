// The short form of conformance.test.ts.
import { describe } from "vitest";
import { conformance } from "../../../src/conformance/index.ts";
import { REST_CLIENTS } from "../../support/redis/clients.ts";
import { testConformance } from "../../support/redis/conformance.ts";
import { overRest } from "../../support/upstash/over-rest.ts";

describe("REST", () => testConformance(overRest(REST_CLIENTS.REST), { concurrency: 10, suite: conformance }));
