import { afterAll, test } from "vitest";
import { LISTS, REPEATED_RELEASES, REPEATED_TAKEOVERS } from "../../protocol/model/commands.ts";
import { close, compare, inMemory, OF_AN_OBJECT, OF_MEMORY } from "../../protocol/model/compare.ts";
import { fuzz } from "../../support/random/fuzz.ts";

afterAll(close);

test.each(OF_MEMORY)("random runs %s", (_, runPorts, runs) => fuzz(500, runs, (run) => compare(runPorts, run)));

// Fewer runs, because a Durable Object executes the same ports as the memory adapter and only its storage differs.
test.each(OF_AN_OBJECT)("random runs %s", (_, runPorts, runs) => fuzz(100, runs, (run) => compare(runPorts, run)));

test.each(Object.entries(REPEATED_RELEASES))(
  "a repeated release gives the same results in memory and in Redis if it %s",
  (_, steps) => compare(inMemory, steps),
);

test.each(Object.entries(REPEATED_TAKEOVERS))(
  "a repeated takeover gives the same results in memory and in Redis if its token is %s",
  (_, steps) => compare(inMemory, steps),
);

test.each(Object.entries(LISTS))("a list gives the same results in memory and in Redis if it %s", (_, steps) =>
  compare(inMemory, steps),
);
