import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import { bench, rejection } from "../../support/bench.ts";
import { CLIENTS, REST } from "../../support/clients.ts";
import { conforms } from "../../support/conformance.ts";
import { outcome } from "../../support/outcome.ts";
import { startVersion, VERSIONS } from "../../support/redis-versions.ts";
import { ADVICE } from "../../support/refusal-advice.ts";
import { refusalsOf } from "../../support/server-refusals.ts";
import { overRest } from "./over-rest.ts";

for (const name of Object.keys(VERSIONS)) {
  const { value: started, error } = await outcome(startVersion(name));
  describe(name, () => {
    if (!started) {
      test("is available", () => {
        throw error;
      });
      return;
    }
    const { server, binary } = started;
    describe("over TCP", () => conforms(CLIENTS["ioredis 6"], { withFair: true }, server.url));
    describe("over REST", () => conforms(overRest(REST.REST, { delex: false, keyLocking: "refuse" }), {}, server.url));
    // Provoking the errors needs the server binary, so this is skipped for a server in a container.
    if (binary) test("its error messages are recognized", () => understands(binary));
    afterAll(() => server.stop());
  });
}

async function understands(binary: string): Promise<void> {
  const dir = mkdtempSync(join(tmpdir(), "holdfast-refusals-"));
  try {
    const said = Object.entries(await refusalsOf(binary, dir));
    const advised = said.map(async ([cause, words]) => {
      const { locks, network } = bench();
      network.treat = () => ({ refuses: new Error(words) });
      const { message } = (await rejection(locks.tryAcquire("x"))) as Error;
      return message.endsWith(`. ${ADVICE[cause]?.advice}.`) ? [] : [`${cause}: ${message}`];
    });
    expect((await Promise.all(advised)).flat()).toEqual([]);
  } finally {
    rmSync(dir, { recursive: true });
  }
}
