import { describe } from "vitest";
import { CLIENTS } from "../../support/clients.ts";
import { conforms } from "../../support/conformance.ts";
import { SHORT_SUITE } from "../../support/short-suite.ts";

// ioredis 6 and Bun have files of their own.
const { "ioredis 6": _, Bun, ...others } = CLIENTS;

// Side by side: while the tests of one client wait, those of another work.
for (const [name, connect] of Object.entries(others))
  describe.concurrent(name, () => conforms(connect, name === "node-redis 6" ? {} : { only: SHORT_SUITE }));
