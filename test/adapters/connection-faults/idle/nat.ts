// A scheduled job behind a NAT, in real time. Nothing touches the client or its connections between the two runs.
import { setTimeout as sleep } from "node:timers/promises";
import { beforeAll, describe, expect, test } from "vitest";
import { createLocks, isLockError, type Transport } from "../../../../src/index.ts";
import { startNat } from "../../../support/network/nat.ts";

/** A real NAT waits for four minutes or more. This is enough for the options, which act within a minute. */
const NAT_TIMEOUT = 70_000;
const JOB_INTERVAL = 80_000;

interface Connection {
  transport: Transport;
  close(): unknown;
}

type Open = (url: string) => Connection | Promise<Connection>;

interface IdleClients {
  /** Clients with the exported options. */
  recommended: Record<string, Open>;
  /** Clients that lack only the option for idle connections, which show that the NAT does forget them. */
  unprotected: Record<string, Open>;
}

/** Returns "ran" if the second run gets its lock, and otherwise the code of its error. */
async function runTwice(name: string, open: Open, serverUrl: string): Promise<unknown> {
  const nat = await startNat(serverUrl, NAT_TIMEOUT);
  const { transport, close } = await open(nat.url);
  const locks = createLocks(transport);
  const runJob = () => locks.request(name, { skipIfHeld: true }, () => "ran");

  try {
    expect(await runJob()).toBe("ran");
    await sleep(JOB_INTERVAL);
    return await runJob().catch((error: unknown) => (isLockError(error) ? error.code : error));
  } finally {
    // First, because a client would wait for a response on a forgotten connection before it closes.
    await nat.close();
    await Promise.allSettled([locks.close(), close()]);
  }
}

/** Registers a test for each client. They all wait at the same time. */
export function testIdleConnections(serverUrl: string, { recommended, unprotected }: IdleClients): void {
  describe("behind a NAT that forgets idle connections", () => {
    const outcomes = new Map<string, unknown>();
    beforeAll(async () => {
      const clients = Object.entries({ ...recommended, ...unprotected });
      await Promise.all(clients.map(async ([name, open]) => outcomes.set(name, await runTwice(name, open, serverUrl))));
    }, 3 * JOB_INTERVAL);

    test.for(Object.keys(recommended))("the next scheduled run succeeds with %s", (name) => {
      expect(outcomes.get(name)).toBe("ran");
    });

    test.for(Object.keys(unprotected))("the next scheduled run fails with %s", (name) => {
      expect(outcomes.get(name)).toBe("BACKEND");
    });
  });
}
