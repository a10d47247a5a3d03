import { type RestServer, startRestServer } from "../../test/support/upstash/server.ts";
import { startLatencyProxies } from "../support/latency-proxies.ts";
import { median } from "../support/statistics.ts";
import { withRedis } from "./redis.ts";

/** A REST server with added latency. */
export interface RemoteRest {
  address: { port: number; url: string; token: string };
  /** The measured median time of a request, in milliseconds. */
  roundTrip: number;
  /** Counts the HTTP requests that arrive during `work`. */
  count(work: () => Promise<void>): Promise<number>;
  server: RestServer;
}

/** The added round-trip time in milliseconds. Timers and the servers bring it to about 20. */
export const ROUND_TRIP = 18;

export function withRemoteRest<Result>(
  work: (rest: RemoteRest) => AsyncGenerator<Result, void>,
): AsyncGenerator<Result, void> {
  return withRedis(async function* (redis) {
    const server = await startRestServer({ redisUrl: redis.url });
    const proxies = await startLatencyProxies([{ port: Number(new URL(server.url).port), roundTrip: ROUND_TRIP }]);
    try {
      const address = { port: redis.port, url: `http://127.0.0.1:${proxies.ports[0]}`, token: server.token };
      const roundTrip = await measureRoundTrip(address);
      yield* work({
        address,
        roundTrip,
        server,
        async count(work) {
          const before = server.requests.length;
          await work();
          return server.requests.length - before;
        },
      });
    } finally {
      await proxies.close();
      await server.close();
    }
  });
}

async function measureRoundTrip({ url, token }: RemoteRest["address"]): Promise<number> {
  const times: number[] = [];
  for (let sample = 0; sample < 20; sample++) {
    const sent = performance.now();
    const headers = { authorization: `Bearer ${token}` };
    await (await fetch(url, { method: "POST", headers, body: '["PING"]' })).text();
    times.push(performance.now() - sent);
  }
  return median(times);
}
