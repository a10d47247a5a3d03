import { afterAll, beforeAll, describe, test } from "vitest";
import type { Client, FaultName, Server } from "./entries.ts";
import { FAULTS } from "./faults.ts";
import type { Scale } from "./scales.ts";

/** Defines a test for each fault and client. `start` adds whatever it starts to the stack. */
export function testFaults<ServerName extends string>(
  clients: Client<ServerName>[],
  start: (stack: AsyncDisposableStack) => Promise<Record<ServerName, Server>>,
  scale: Scale,
): void {
  const stack = new AsyncDisposableStack();
  let servers: Record<ServerName, Server>;
  beforeAll(async () => {
    servers = await start(stack);
  }, 300_000);
  afterAll(() => stack.disposeAsync());

  for (const fault of Object.keys(FAULTS) as FaultName[]) {
    const { title, run } = FAULTS[fault];
    const tested = clients.filter(({ exempt, isLongOnly }) => !exempt?.[fault] && (scale.isLong || !isLongOnly));
    if (tested.length === 0) continue;

    // The faults run in turn, because a holder has little time to spare and all clients share this process.
    describe(title, { timeout: 240_000 }, () => {
      for (const client of tested) {
        const cell = () => run({ client, server: servers[client.server], scale });
        const limit = client.limits?.[fault];
        if (!limit) test.concurrent(client.name, cell);
        else
          test.concurrent(`not with ${client.name}, a known limit`, ({ expect }) =>
            expect(cell()).rejects.toThrow(limit));
      }
    });
  }
}
