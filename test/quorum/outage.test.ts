import { expect, onTestFinished, test, vi } from "vitest";
import { createLocks, type LockEvent } from "../../src/index.ts";
import { quorum } from "../../src/quorum.ts";
import { startTcpProxy, type TcpProxy } from "../support/network/tcp-proxy.ts";
import { realStores } from "./stores.ts";

const INSTANCES = 3;

test("with maxOutage, a scheduled run happens once although a majority of the servers was silent", async () => {
  const real = await realStores(3);
  const proxies = await Promise.all(real.stores.map(({ server }) => startTcpProxy(server.port)));
  onTestFinished(async () => {
    await real.stop();
    await Promise.all(proxies.map((proxy) => proxy.close()));
  });

  const failedInstances = new Set<number>();
  const instances = await Promise.all(
    Array.from({ length: INSTANCES }, async (_, instance) => {
      const transports = (await real.clients(proxies.map(({ url }) => url))).map(({ transport }) => transport);
      await Promise.all(transports.map((transport) => transport.eval("return 'ready'", [], [])));

      function onEvent({ type }: LockEvent): void {
        if (type === "failed") failedInstances.add(instance);
      }
      return createLocks(quorum(transports, { maxTtl: 0, timeout: "1s" }), { onEvent });
    }),
  );

  // These servers still grant the lock, so they hold the tokens of failed attempts when they respond again.
  const silentProxies: TcpProxy[] = proxies.slice(1);
  for (const proxy of silentProxies) proxy.blackhole(true, "replies");

  const job = vi.fn();
  const options = { skipIfHeld: true, maxOutage: "20s", minHold: "5m" } as const;
  const calls = Promise.allSettled(instances.map((locks) => locks.request("job", options, job)));
  await expect.poll(() => failedInstances.size).toBe(INSTANCES);
  for (const proxy of silentProxies) proxy.blackhole(false);

  expect((await calls).filter(({ status }) => status === "rejected")).toEqual([]);
  expect(job).toHaveBeenCalledOnce();
});
