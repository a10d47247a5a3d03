import { describe } from "vitest";
import { CLIENTS } from "../../support/redis/clients.ts";
import { testConformance } from "../../support/redis/conformance.ts";
import { CLIENT_SUITE } from "../../support/short-suite.ts";

// These clients have their own test files.
const { "ioredis 6": _, "node-redis 6": __, ...others } = CLIENTS;

// Run the clients concurrently, because their tests mostly wait.
for (const [name, connect] of Object.entries(others))
  describe.concurrent(name, () => testConformance(connect, { only: CLIENT_SUITE }));
