// A model of Upstash's replica, which serves reads, and only waits for the writes up to a request's sync token.
import { request, type ServerResponse } from "node:http";
import { pipeline } from "node:stream";
import { onTestFinished } from "vitest";
import { serveHttp } from "../support/network/http.ts";
import { type RespClient, replyText, respClient } from "../support/redis/resp.ts";
import { startReplicatedPair } from "../support/servers/redis-replica.ts";
import { until } from "../support/until.ts";
import { upstashDialect } from "../support/upstash/dialect.ts";
import { startRestServer } from "../support/upstash/server.ts";
import type { Emulator } from "./run.ts";

const SYNC_TOKEN = "upstash-sync-token";
/** In milliseconds. */
const LAG = 300;
const READS = /^(GET|MGET|HGET|EXISTS|PTTL|ZCARD|SCAN)$/i;

export interface ReplicaOptions {
  /** A fault: the replica also serves a script that runs by its hash, if that only returns a GET. */
  servesHashes?: boolean;
}

async function readOffset(server: RespClient): Promise<number> {
  return Number(/^master_repl_offset:(\d+)/m.exec(replyText(await server.send("INFO", "replication")))?.[1]);
}

/** Starts an emulator with a lagging replica, until the test ends. */
export async function startEmulatorWithReplica({ servesHashes }: ReplicaOptions = {}): Promise<Emulator> {
  const pair = await startReplicatedPair();
  pair.link.delay(LAG);
  const [redis, replica] = [respClient(pair.primary.url), respClient(pair.replica.url)];
  const rest = await startRestServer({ redisUrl: redis.url });
  const replicaRest = await startRestServer({ redisUrl: replica.url, token: rest.token });
  const scripts = upstashDialect({});

  function isRead(command: string[]): boolean {
    const [name = "", source = ""] = scripts.withSource(command);
    const isHashOfRead = command[0] === "EVALSHA" && source.endsWith("\nreturn redis.call('GET', KEYS[1])");
    return READS.test(name) || (!!servesHashes && isHashOfRead);
  }

  const gateway = await serveHttp(async ({ url: path = "/", headers }, body, response) => {
    const forwarded = {
      authorization: `${headers.authorization}`,
      "upstash-encoding": `${headers["upstash-encoding"]}`,
    };
    if (path.startsWith("/subscribe/")) return forwardStream(rest.url + path, forwarded, response);

    const commands: string[][] = path === "/" ? [JSON.parse(body)] : JSON.parse(body);
    for (const command of commands) scripts.toRedis(command);
    const forward = (url: string, text: string) =>
      fetch(url + path, { method: "POST", headers: forwarded, body: text });

    if (!commands.every(isRead)) {
      const reply = await forward(rest.url, body);
      return response.writeHead(reply.status, { [SYNC_TOKEN]: await readOffset(redis) }).end(await reply.text());
    }

    const seenOffset = Number(headers[SYNC_TOKEN] ?? 0);
    await until(async () => (await readOffset(replica)) >= seenOffset, "the replica did not catch up");
    const withSources = commands.map(scripts.withSource);
    const reply = await forward(replicaRest.url, JSON.stringify(path === "/" ? withSources[0] : withSources));
    return response.writeHead(reply.status, { [SYNC_TOKEN]: seenOffset }).end(await reply.text());
  });

  onTestFinished(async () => {
    await Promise.all([gateway, rest, replicaRest].map((server) => server.close()));
    for (const client of [redis, replica]) client.close();
    await pair.stop();
  });
  return { rest, redis, variables: { UPSTASH_REDIS_REST_URL: gateway.url, UPSTASH_REDIS_REST_TOKEN: rest.token } };
}

function forwardStream(url: string, headers: Record<string, string>, response: ServerResponse): void {
  const upstream = request(url, { method: "POST", headers, agent: false }, (stream) => {
    response.writeHead(Number(stream.statusCode), { "content-type": "text/event-stream" });
    pipeline(stream, response, () => {});
  });
  upstream.on("error", () => response.destroy()).end();
}
