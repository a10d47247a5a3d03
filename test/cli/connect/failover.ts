import { onTestFinished } from "vitest";
import { sendOnce } from "../../support/redis/resp.ts";
import { startReplicatedPair, untilReplicating } from "../../support/servers/redis-replica.ts";
import { startProxyTo } from "../support.ts";

/** What becomes of the old primary. */
export const FAULTS = ["demoted", "silent"] as const;

interface Endpoint {
  url: string;
  /** The server that `failOver` promotes. */
  replicaUrl: string;
  /** Promotes the replica. Only new connections reach it, as after a DNS change. */
  failOver(fault: (typeof FAULTS)[number]): Promise<void>;
}

/** Starts a primary and its replica behind one address. */
export async function startEndpoint(): Promise<Endpoint> {
  const { primary, replica, stop } = await startReplicatedPair();
  onTestFinished(stop);
  const proxy = await startProxyTo(primary.url);

  return {
    url: proxy.url,
    replicaUrl: replica.url,
    async failOver(fault) {
      await untilReplicating(primary);
      await sendOnce(replica.url, "REPLICAOF", "NO", "ONE");
      proxy.point(replica.port);

      if (fault === "silent") proxy.forget();
      else await sendOnce(primary.url, "REPLICAOF", "127.0.0.1", `${replica.port}`);
    },
  };
}
