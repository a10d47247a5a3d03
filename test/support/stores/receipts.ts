import { describe, expect, onTestFinished, test } from "vitest";
import { type AcquireOptions, createLocks, type Locks, type Transport } from "../../../src/index.ts";
import { SCRIPTS } from "../../../src/protocol/all.ts";
import { RECORD_PREFIX } from "../../../src/protocol/keys.ts";
import { withDoubledReleases } from "./doubled-releases.ts";
import type { Connection } from "./store.ts";

const EXCLUSIVE: AcquireOptions[] = [{}, { fence: false }, { fair: true }];

function openLocks(transport: Transport): Locks {
  const locks = createLocks(transport, { prefix: "", ttl: "5m", wait: "1m", commandTimeout: "1m", onEvent() {} });
  onTestFinished(() => locks.close());
  return locks;
}

/** What the list of receipts must do in every row store. Each connection stands for a process. */
export function testReceipts(backend: string, connect: () => Connection): void {
  function openTransport(): Transport {
    const { transport, close } = connect();
    onTestFinished(close);
    return transport;
  }

  /** Sends a release twice, with `laterHolders` between its copies. */
  async function releaseTwice(options: AcquireOptions, laterHolders: number) {
    const name = crypto.randomUUID();
    const rival = openLocks(openTransport());
    async function between(): Promise<void> {
      for (let count = 0; count < laterHolders; count++) await rival.request(name, options, () => {});
    }
    const outcomes: string[] = [];
    const locks = openLocks(withDoubledReleases(openTransport(), { between, outcomes }));

    const lease = await locks.acquire(name, options);
    return { wasHeld: await lease.release(), outcomes };
  }

  describe(`the receipts on ${backend}`, () => {
    test.for([...EXCLUSIVE, { limit: 2 }])("recognize a copy after 31 later holders: %j", async (options) => {
      expect(await releaseTwice(options, 31)).toEqual({ wasHeld: true, outcomes: ["freed"] });
    });

    test("leave a copy in doubt after 32 later holders", async () => {
      expect(await releaseTwice({}, 32)).toEqual({ wasHeld: true, outcomes: ["gone"] });
    });

    test("recognize the copy of a permit that leaves before a later holder", async () => {
      const name = crypto.randomUUID();
      const outcomes: string[] = [];
      const permit = await openLocks(withDoubledReleases(openTransport(), { outcomes })).acquire(name, { limit: 2 });
      await openLocks(openTransport()).acquire(name, { limit: 2, ttl: "10m" });

      await permit.release();

      expect(outcomes).toEqual(["freed"]);
    });

    test.for(EXCLUSIVE)("reveal a lost lock to a release that is sent twice: %j", async (options) => {
      const name = crypto.randomUUID();
      const transport = openTransport();
      const lease = await openLocks(withDoubledReleases(openTransport())).acquire(name, options);
      // A release without a receipt removes the lock, as an administrator might.
      await transport.eval(SCRIPTS.release, [name, RECORD_PREFIX + name], [lease.token, "0", ""]);
      await openLocks(transport).request(name, options, () => {});

      expect(await lease.release()).toBe(false);
    });
  });
}
