import { Redis, type RedisOptions } from "ioredis";
import { expect, onTestFinished, test } from "vitest";
import { clientOptions, ioredis } from "../../../../adapters/ioredis.ts";
import { createLocks, type Locks } from "../../../../src/index.ts";
import { startTcpProxy } from "../../../support/network/tcp-proxy.ts";
import { sendOnce } from "../../../support/redis/resp.ts";
import { startRedis } from "../../../support/servers/redis.ts";

/** Fails over behind one address, where the open connection stays with the old primary. */
async function failOver(oldPrimary: "dead" | "demoted", options: RedisOptions): Promise<Locks> {
  const servers = await Promise.all([startRedis(), startRedis()]);
  const [old, promoted] = servers;
  const proxy = await startTcpProxy(old.port);
  const redis = new Redis(proxy.url, options).on("error", () => {});
  const locks = createLocks(ioredis(redis, { wakeups: false }), { wait: "1m" });
  onTestFinished(async () => {
    redis.disconnect();
    await Promise.all([locks.close(), proxy.close(), ...servers.map((server) => server.stop())]);
  });
  await locks.request("x", () => {});
  proxy.point(promoted.port);
  if (oldPrimary === "dead") proxy.forget();
  else await sendOnce(old.url, "REPLICAOF", promoted.host, `${promoted.port}`);
  return locks.withOptions({ commandTimeout: "1s" });
}

test.for(["dead", "demoted"] as const)(
  "clientOptions leave a %s primary, and otherwise the error names them",
  async (state) => {
    expect(clientOptions.socketTimeout).toBeGreaterThan(5000); // longer than the command timeout
    const recovering = await failOver(state, { ...clientOptions, socketTimeout: state === "dead" ? 1000 : undefined });
    expect(await recovering.request("x", ({ held }) => held)).toBe(true);

    const stuck = await failOver(state, {});
    await expect(stuck.tryAcquire("x", state === "dead" ? {} : { commandTimeout: "1m" })).rejects.toThrow(
      "clientOptions",
    );
  },
);
