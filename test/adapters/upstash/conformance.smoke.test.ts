// The short form of conformance.test.ts.
import { describe } from "vitest";
import { REST_CLIENTS } from "../../support/redis/clients.ts";
import { testConformance } from "../../support/redis/conformance.ts";
import { CLIENT_SUITE } from "../../support/short-suite.ts";
import { overRest } from "../../support/upstash/over-rest.ts";

describe("REST", () => testConformance(overRest(REST_CLIENTS.REST), { concurrency: 10, only: CLIENT_SUITE }));
