import { Cluster } from "ioredis";
import { createClient, createCluster } from "redis";
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from "vitest";
import { ioredis } from "../../../adapters/ioredis.ts";
import { nodeRedis } from "../../../adapters/node-redis.ts";
import { createLocks, isLockError, type LockEvent, type Transport } from "../../../src/index.ts";
import { quorum } from "../../../src/quorum.ts";
import { singleFlight } from "../../../src/single-flight.ts";
import { findSample } from "../../support/docs/samples.ts";
import { outcome } from "../../support/outcome.ts";
import { type RespClient, replyText, respClient, sendOnce } from "../../support/redis/resp.ts";
import { CLIENTS, type ClientKind, type TcpClient, tcpClient } from "../../support/redis/tcp-clients.ts";
import { type RedisCluster, type RedisServer, startOwnCluster, startRedis } from "../../support/servers/redis.ts";
import { startReplicatedPair } from "../../support/servers/redis-replica.ts";

/** The ACL rules that follow the user name. */
const DOCUMENTED_RULES = findSample("docs/operate/redis.md", "ACL SETUSER")
  .replace("PASSWORD", "secret")
  .trim()
  .split(/\s+/)
  .slice(3);
/** What only a quorum, a database number, `replicas`, a Cluster or Upstash needs. */
const FOR_SOME_SETUPS = ["+info", "+select", "+wait", "+client|info", "+cluster|slots", "+cluster|info", "+mget"];
const RULES = DOCUMENTED_RULES.filter((rule) => !FOR_SOME_SETUPS.includes(rule));
const permissions = RULES.filter((each) => /^[+~&]/.test(each));
/** The pub/sub permissions. Without them, waiters only fall back to polling. */
const isMessage = (permission: string) => /^\+(publish|(un)?subscribe)$|^&/.test(permission);

let server: RedisServer;
let cluster: RedisCluster;
let redis: RespClient;
const clients: TcpClient[] = [];
beforeAll(async () => {
  server = await startRedis();
  cluster = await startOwnCluster();
  redis = respClient(server.url);
  // ioredis warns that it lacks permission for INFO, which it does not need.
  vi.spyOn(console, "warn").mockImplementation(() => {});
});
afterAll(async () => {
  vi.restoreAllMocks();
  for (const client of clients) client.close();
  redis?.close();
  await server?.stop();
  await cluster?.stop();
});

/** Returns the operations that fail for a user with these ACL rules, with their error messages. */
async function failures(rules: string[], kind: ClientKind = "ioredis"): Promise<Record<string, string>> {
  const name = `user-${clients.length}`;
  expect(replyText(await redis.send("ACL", "SETUSER", name, ...rules))).toBe("OK");
  await redis.send("FLUSHALL");
  await redis.send("SCRIPT", "FLUSH");
  const client = await tcpClient(kind, `redis://${name}:secret@${server.host}:${server.port}`);
  clients.push(client);
  const failed: Record<string, string> = {};
  let refused = false;
  const { promise: waiting, resolve: waits } = Promise.withResolvers<void>();
  /** Waits for the operation's cleanups too, so that each failure is attributed to the right operation. */
  async function attempt(what: string, work: (locks: ReturnType<typeof createLocks>) => Promise<unknown>) {
    const errors: unknown[] = [];
    const locks = createLocks(client.transport, {
      // Limit waits by attempts, because on a busy machine any timeout may be too short for a response.
      maxAttempts: 2,
      commandTimeout: "1m",
      retry: { min: 5, max: 5 },
      onEvent(event: LockEvent) {
        if ("error" in event) errors.push(event.error);
        if ("error" in event && event.name === "held") refused = true;
        if (event.type === "waiting" && event.name === "fair") waits();
      },
    });
    const { error } = await outcome(work(locks));
    await locks.close();
    const first = [error, ...errors].find((each) => isLockError(each, "BACKEND"));
    if (first) failed[what] = (first as Error).message;
  }
  await attempt("grant", async (locks) => (await locks.acquire("held", { ttl: "10m" })).handOver());
  await attempt("no fence", async (locks) => (await locks.acquire("cheap", { fence: false })).handOver());
  await attempt("release", (locks) => locks.request("released", () => {}));
  await attempt("minHold", (locks) => locks.request("kept", { minHold: "1s" }, () => {}));
  await attempt("extend", async (locks) => (await locks.acquire("extended")).extend("1m"));
  await attempt("verify", async (locks) => (await locks.acquire("verified")).verify());
  await attempt("query", (locks) => locks.query("held"));
  await attempt("wait", async (locks) => {
    // Only a caller with permission to queue subscribes, and the subscription can take longer than two requests.
    if (!RULES.every((permission) => isMessage(permission) || rules.includes(permission))) return locks.acquire("held");
    const over = new AbortController();
    const wait = outcome(locks.acquire("held", { wait: "1m", maxAttempts: 10_000, signal: over.signal }));
    const subscribed = async () => ((await redis.send("PUBSUB", "CHANNELS")) as unknown[]).length > 0;
    await expect
      .poll(async () => refused || (await subscribed()), {
        message: "the caller neither subscribed nor said why it cannot",
      })
      .toBe(true);
    over.abort();
    await wait;
  });
  await attempt("fair", async (locks) => {
    // Use separate locks, because a handover within one process would not need a second request.
    const held = await createLocks(client.transport).acquire("fair", { fair: true, maxAttempts: 1 });
    const options = { fair: true, wait: "1m", maxAttempts: 1000 } as const;
    const next = outcome(locks.acquire("fair", options));
    // A caller that is denied never starts waiting.
    await Promise.race([next, waiting]);
    await held.release();
    const { value, error } = await next;
    if (error) throw error;
    await value?.release();
  });
  await attempt("fair query", (locks) => locks.withOptions({ fair: true }).query("held"));
  await attempt("list", (locks) => locks.list()[Symbol.asyncIterator]().next());
  await attempt("force", (locks) => locks.forceRelease("held"));
  await attempt("shared", (locks) => {
    const join = () => locks.request("shared", { limit: 3, weight: 2 }, () => locks.query("shared"));
    return locks.request("shared", { limit: 3 }, join);
  });
  await attempt("several", (locks) => locks.request(["one", "two"], () => {}));
  await attempt("flight", (locks) => singleFlight(locks, "flight", { keep: "1m" }, () => 1));
  return failed;
}

test.each(CLIENTS)("the documented permissions are sufficient for %s", async (kind) => {
  expect(await failures(DOCUMENTED_RULES, kind)).toEqual({});
});

/** The only operations that may fail without each of these permissions. */
const LOST: Record<string, string[]> = {
  "+scan": ["list"],
  "~result.qdb:lock:*": ["flight"],
  "~queue.b0v5:lock:*": ["fair", "shared"],
  "~shared.nla:lock:*": ["shared"],
};

test.each(permissions)("without %s, an error names the missing permission or waiters poll", async (permission) => {
  const failed = await failures(RULES.filter((each) => each !== permission));
  // A release then writes its receipt instead.
  if (permission === "+rename") return expect(failed).toEqual({});
  // A query then leaves out the waiters, and an empty queue stays until it expires.
  if (permission === "+zcount") return expect(failed).toEqual({});
  if (isMessage(permission)) {
    const polls = `waiters fall back to polling. Grant this user the ACL permissions +publish +subscribe +unsubscribe &holdfast:*.`;
    for (const message of Object.values(failed)) expect(message).toContain(polls);
    return expect("wait" in failed).toBe(/^(\+subscribe|&)/.test(permission));
  }
  const lost = LOST[permission] ?? (permission.startsWith("+z") ? ["fair", "shared"] : undefined);
  if (lost) expect(lost).toEqual(expect.arrayContaining(Object.keys(failed)));
  const refused = Object.values(failed).filter((message) => /NOPERM|can't run this command/.test(message));
  expect(refused).not.toEqual([]);
  const named = permission.replace(/^\+z.*/, "@sortedset").replace(/^\+|lock:\*$|^~/g, "");
  for (const message of refused) expect(message.split("ACL permissions for ")[1]).toContain(named);
});

test("a user without queue or pub/sub permissions waits by polling, and query() works", async () => {
  const rules = RULES.filter((permission) => !isMessage(permission) && !/^\+z|^~(queue|shared)/.test(permission));
  expect(Object.keys(await failures(rules))).toEqual(["fair", "shared"]);
  const user = `redis://user-${clients.length - 1}:secret@${server.host}:${server.port}`;
  let inside = 0;
  const callers = [0, 1, 2].map(async () => {
    const client = await tcpClient("ioredis", user);
    clients.push(client);
    const locks = createLocks(client.transport, { wait: "1m", retry: { min: 5, max: 20 } });
    const work = async () => {
      expect(++inside).toBe(1);
      expect(await locks.query("shared")).toMatchObject({ held: true });
      inside--;
    };
    await Promise.all([0, 1, 2].map(() => locks.request("shared", work)));
  });
  await Promise.all(callers);
  expect(replyText(await redis.send("EXISTS", "queue.b0v5:lock:shared"))).toBe("0");
});

/** Uses the Cluster as a user with these ACL rules, and returns the error if there is one. */
async function atCluster(kind: ClientKind, rules: string[]): Promise<unknown> {
  const { nodes } = cluster;
  const username = `${kind}-${rules.length}`;
  const admins = nodes.map(({ host, port }) => respClient(`redis://${host}:${port}`));
  for (const admin of admins) expect(replyText(await admin.send("ACL", "SETUSER", username, ...rules))).toBe("OK");
  async function use(transport: Transport): Promise<void> {
    const locks = createLocks(transport);
    for (const name of ["a", "b", "c"]) await locks.request(name, () => {});
    await locks.list()[Symbol.asyncIterator]().next();
  }
  try {
    if (kind === "ioredis") {
      const redisOptions = { username, password: "secret", maxRetriesPerRequest: 1 };
      const client = new Cluster(nodes, { redisOptions, clusterRetryStrategy: () => null });
      client.on("error", () => {});
      return (await outcome(use(ioredis(client)).finally(() => client.disconnect()))).error;
    }
    const client = createCluster({
      rootNodes: nodes.map(({ host, port }) => ({ socket: { host, port, reconnectStrategy: false } })),
      defaults: { username, password: "secret" },
    });
    client.on("error", () => {});
    const { error } = await outcome(client.connect());
    return error ?? (await outcome(use(nodeRedis(client)).finally(() => client.destroy()))).error;
  } finally {
    for (const admin of admins) {
      await admin.send("ACL", "DELUSER", username);
      admin.close();
    }
  }
}

test.each(["ioredis", "node-redis"] as const)("the rule has what a Cluster client of %s needs", async (kind) => {
  expect(await atCluster(kind, RULES)).toBeDefined();
  expect(await atCluster(kind, DOCUMENTED_RULES)).toBeUndefined();
});

async function grantRule({ url, host, port }: RedisServer): Promise<string> {
  expect(await sendOnce(url, "ACL", "SETUSER", "locks", ...DOCUMENTED_RULES)).toBe("OK");
  return `redis://locks:secret@${host}:${port}`;
}

test("the rule has what replicas needs, in a database that node-redis has selected", async () => {
  const pair = await startReplicatedPair();
  onTestFinished(pair.stop);
  const client = await createClient({ url: await grantRule(pair.primary) }).connect();
  onTestFinished(() => client.destroy());
  await client.select(2);
  await using locks = createLocks(nodeRedis(client, { replicas: 1 }));

  await locks.acquire("job", { wait: "1m" });

  expect(await client.get("lock:job")).not.toBeNull();
});

test("the rule lets a quorum notice that a server has just started", async () => {
  const client = await tcpClient("ioredis", await grantRule(server));
  clients.push(client);
  await using locks = createLocks(quorum([client.transport], { maxTtl: "1h" }));

  await expect(locks.tryAcquire("new")).rejects.toThrow("maxTtl");
});
