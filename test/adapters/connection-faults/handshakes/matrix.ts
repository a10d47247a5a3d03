import { describe, test } from "vitest";
import type { HandshakeClient, SituationName } from "./clients.ts";
import { NO_RECOVERY, openFixture, SECOND_HOLDER } from "./fixture.ts";
import { SITUATIONS } from "./situations.ts";

/** Defines a test for each situation and client. */
export function testHandshakes(clients: HandshakeClient[]): void {
  for (const situation of Object.keys(SITUATIONS) as SituationName[]) {
    const { title } = SITUATIONS[situation];
    describe(`${title} admits no second holder`, () => {
      for (const client of clients) testCell(client, situation);
    });
  }
}

function testCell(client: HandshakeClient, situation: SituationName): void {
  if (client.exempt?.[situation]) return;

  async function runCell(): Promise<void> {
    await using fixture = await openFixture(client);
    await SITUATIONS[situation].run(fixture);
  }

  const options = { concurrent: !SITUATIONS[situation].isSequential };
  if (client.limits?.includes(situation)) {
    test(`not with ${client.name}, a known limit`, options, ({ expect }) =>
      expect(runCell()).rejects.toThrow(SECOND_HOLDER),
    );
  } else if (client.staysDisconnected?.includes(situation)) {
    test(`${client.name}, which stays disconnected`, options, ({ expect }) =>
      expect(runCell()).rejects.toThrow(NO_RECOVERY),
    );
  } else {
    test(client.name, options, runCell);
  }
}
