// A primary, two replicas and three Sentinels with Redis's default timing, for failovers in which no server fails.
import { sendOnce } from "../redis/resp.ts";
import { type RedisServer, startRedis } from "../servers/redis.ts";
import { untilReplicating } from "../servers/redis-replica.ts";
import { startSentinel } from "../servers/redis-sentinel.ts";
import { until } from "../until.ts";

export interface HealthyDeployment {
  firstPrimary: RedisServer;
  /** The port of the Sentinel that leads the failovers. */
  sentinelPort: number;
  /** Runs `SENTINEL FAILOVER`, and resolves to the server of Sentinel's choice as soon as that is promoted. */
  failOver(): Promise<RedisServer>;
  stop(): Promise<void>;
}

/** Resolves once the server's `INFO` matches. */
export function untilInfo({ url }: RedisServer, pattern: RegExp): Promise<void> {
  // Sentinel disconnects the clients of a server that it reconfigures.
  const info = () => sendOnce(url, "INFO").catch(() => "");
  return until(async () => pattern.test(await info()), `INFO did not match ${pattern}`);
}

export async function startHealthyDeployment(): Promise<HealthyDeployment> {
  const firstPrimary = await startRedis();
  const args = ["--replicaof", firstPrimary.host, `${firstPrimary.port}`];
  const servers = [firstPrimary, await startRedis({ args }), await startRedis({ args })];
  await untilReplicating(firstPrimary, 2);

  const leader = await startSentinel(firstPrimary);
  const sentinels = [leader, await startSentinel(firstPrimary), await startSentinel(firstPrimary)];
  await Promise.all(sentinels.map((sentinel) => untilInfo(sentinel, /slaves=2,sentinels=3/)));

  const askLeader = (command: string) => sendOnce(leader.url, "SENTINEL", command, "it");

  async function currentPrimary(): Promise<RedisServer> {
    const address = await askLeader("GET-MASTER-ADDR-BY-NAME");
    const primary = servers.find(({ port }) => new RegExp(`\\b${port}\\b`).test(address));
    if (!primary) throw new Error(`Sentinel reported an unknown primary: ${address}`);
    return primary;
  }

  return {
    firstPrimary,
    sentinelPort: leader.port,
    async failOver() {
      const previous = await currentPrimary();
      await until(async () => (await askLeader("FAILOVER")) === "OK", "Sentinel did not start a failover");

      await until(async () => (await currentPrimary()) !== previous, "Sentinel did not promote a replica");
      return currentPrimary();
    },
    async stop() {
      await Promise.all([...sentinels, ...servers].map((server) => server.stop()));
    },
  };
}
