import { sendOnce } from "../../../support/redis/resp.ts";
import { startRedis } from "../../../support/servers/redis.ts";
import { untilReplicating } from "../../../support/servers/redis-replica.ts";
import { startRestServer } from "../../../support/upstash/server.ts";
import { SECRET, type Server, withLogin } from "../entries.ts";

const advice = {
  wrongPassword: /Check the password or token/,
  missingPrivilege: /Grant this user ACL permissions/,
  closedClient: /Call connect\(\)/,
};

/** A primary with a replica, and Upstash's REST API in front of it. */
export async function startRedisServers(stack: AsyncDisposableStack): Promise<Record<"redis" | "upstash", Server>> {
  async function start(...args: string[]) {
    const server = await startRedis({ args: ["--requirepass", SECRET, "--repl-diskless-sync-delay", "0", ...args] });
    stack.defer(() => server.stop());
    return server;
  }
  async function restOver(redisUrl: string): Promise<string> {
    const rest = await startRestServer({ redisUrl, token: SECRET });
    stack.defer(rest.close);
    return withLogin(rest.url, "token");
  }

  const primary = await start();
  const [url, restrictedUrl] = [withLogin(primary.url, "default"), withLogin(primary.url, "restricted")];
  await start("--replicaof", primary.host, `${primary.port}`, "--masterauth", SECRET);
  await untilReplicating({ ...primary, url });
  await sendOnce(url, "ACL", "SETUSER", "restricted", "on", `>${SECRET}`, "~other:*", "&*", "+@all");
  return {
    redis: { url, restrictedUrl, advice, isRedis: true },
    upstash: {
      url: await restOver(url),
      restrictedUrl: await restOver(restrictedUrl),
      advice,
      isHttp: true,
      isRedis: true,
    },
  };
}
