import { describe } from "vitest";
import { CLIENTS } from "../../../support/redis/clients.ts";
import { testConformance } from "../../../support/redis/conformance.ts";
import { SHORT_SUITE } from "../../../support/short-suite.ts";

describe("node-redis 6", () => testConformance(CLIENTS["node-redis 6"]!, { only: SHORT_SUITE }));
