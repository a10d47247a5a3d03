import { inspect } from "node:util";
import { afterAll, describe, expect, onTestFinished, test } from "vitest";
import { startPostgres } from "../../../../../support/servers/postgres.ts";
import type { BUILDERS } from "../support/builders.ts";
import { guardFixture } from "../support/guard-fixture.ts";
import { findAcceptedFault } from "./accepted.ts";
import { findFaults } from "./faults.ts";
import { observeEnding, SCHEMA } from "./observe.ts";
import { appliesTo, type Ending } from "./table.ts";

/** Defines a test for each ending on each client. Vitest itself reports a crash, as an unhandled error. */
export async function testEndings(builders: typeof BUILDERS, endings: Ending[]): Promise<void> {
  const server = await startPostgres();
  const fixture = guardFixture(server.url);
  afterAll(() => fixture.close().finally(server.stop));
  await fixture.pool.query(SCHEMA);

  describe.each(Object.entries(builders))("%s", (client, connect) => {
    for (const ending of endings.filter((each) => appliesTo(client, each))) {
      const accepted = findAcceptedFault(client, ending);

      test(`${ending.name}: ${accepted?.fault ?? ending.expected}`, async () => {
        const builder = connect(server.url);
        onTestFinished(async () => void (await builder.end()));

        const observed = await observeEnding(fixture, builder, ending);

        const explanation = accepted?.reason ?? inspect(observed, { depth: 3 });
        expect(findFaults(ending, observed), explanation).toEqual(accepted ? [accepted.fault] : []);
      });
    }
  });
}
