import { setTimeout as sleep } from "node:timers/promises";
import { test } from "vitest";
import { createLocks } from "../../../../src/index.ts";
import { expectBackendError } from "../../../support/outcome.ts";
import { sendOnce } from "../../../support/redis/resp.ts";
import { startReplicatedPair } from "../../../support/servers/redis-replica.ts";
import { CLIENTS, KINDS } from "./clients.ts";

test.concurrent.for(KINDS)("%s keeps waiting while the primary stalls for 8 seconds", async (kind, context) => {
  const { primary, stop } = await startReplicatedPair();
  const client = await CLIENTS[kind](primary.url);
  const locks = createLocks(client.adapter(), { wait: "1m" });
  context.onTestFinished(async () => {
    await locks.close({ grace: 0 });
    await client.close();
    await stop();
  });
  await locks.request("warm-up", () => {});
  await sendOnce(primary.url, "CLIENT", "PAUSE", "8000");
  const delays = [0, 500, 1000, 1500];
  const calls = delays.map((delay) => sleep(delay).then(() => locks.request(`${delay}`, () => delay)));
  context.expect(await Promise.all(calls)).toEqual(delays);
});

test.concurrent.for(KINDS)("%s reports a primary that stalls while the connection opens", async (kind, context) => {
  const { primary, stop } = await startReplicatedPair();
  const client = await CLIENTS[kind](primary.url);
  const locks = createLocks(client.adapter(), { commandTimeout: "30s" });
  context.onTestFinished(async () => {
    await primary.kill("SIGCONT");
    await locks.close({ grace: 0 });
    await client.close();
    await stop();
  });

  await primary.kill("SIGSTOP");

  await expectBackendError(locks.tryAcquire("x"), /no response within 5000 ms/, /Redis is running/);
});
