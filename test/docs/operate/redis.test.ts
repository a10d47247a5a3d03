// Checks what docs/operate/redis.md says about keys and persistence.
import { appendFileSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, onTestFinished, test } from "vitest";
import { command } from "../../../adapters/command.ts";
import { createLocks, type Locks } from "../../../src/index.ts";
import { singleFlight } from "../../../src/single-flight.ts";
import { findSample } from "../../support/docs/samples.ts";
import { findTable } from "../../support/docs/tables.ts";
import { findPrivateRedis } from "../../support/install/redis.ts";
import { decodeReply, replyText, respClient, sendOnce } from "../../support/redis/resp.ts";
import { type TcpClient, tcpClient } from "../../support/redis/tcp-clients.ts";
import { type RedisServer, startRedis } from "../../support/servers/redis.ts";
import { spawnRedis } from "../../support/servers/redis-process.ts";
import { untilReplicating } from "../../support/servers/redis-replica.ts";
import { storageFolder } from "../../support/servers/storage-folder.ts";
import { until } from "../../support/until.ts";

const PAGE = "docs/operate/redis.md";

const folder = mkdtempSync(join(tmpdir(), "holdfast-rdb-"));
const opened: { locks: Locks; client: TcpClient }[] = [];
afterAll(() => {
  for (const { locks, client } of opened) {
    // Unless they are closed, the locks keep trying to subscribe.
    void locks.close();
    client.close();
  }
  rmSync(folder, { recursive: true });
});
async function locksAt(url: string) {
  const client = await tcpClient("ioredis", url);
  const locks = createLocks(client.transport, { ttl: "10m", wait: "1m" });
  opened.push({ locks, client });
  return locks;
}

test("every key is documented and expires, and a restart from an old snapshot behaves as documented", async () => {
  const first = await startRedis({ dir: folder });
  const redis = respClient(first.url);
  const [locks, other] = [await locksAt(first.url), await locksAt(first.url)];
  const old = await locks.acquire("released");
  await singleFlight(locks, "NAME", { keep: "10m" }, () => "the result");
  const held = await locks.acquire("NAME");
  const waiting = other.acquire("NAME", { fair: true });
  const named = findTable(PAGE, "`lock:NAME`").map(([key]) => key);
  const keys = async () => ((await redis.send("KEYS", "*NAME")) as Buffer[]).map(String);
  await expect.poll(async () => (await keys()).length, { message: "no caller is queued" }).toBeGreaterThan(3);
  for (const key of await keys()) {
    expect(named).toContain(`\`${key}\``);
    expect(await redis.send("PTTL", key), key).toBeGreaterThan(0);
  }
  await held.release();
  await (await waiting).release();

  expect(replyText(await redis.send("SAVE"))).toBe("OK");
  await old.release();
  const later = await locks.acquire("released");
  const newer = await locks.acquire("newer");
  redis.close();
  await first.kill("SIGKILL");
  const second = await startRedis({ dir: folder, port: first.port });
  const after = await locksAt(second.url);
  expect((await after.tryAcquire("newer"))?.fence).toBeGreaterThan(newer.fence);
  expect(await after.tryAcquire("released")).toBeNull();
  expect(await later.verify()).toBe(false);
  await after.forceRelease("released");
  expect((await after.acquire("released")).fence).toBeGreaterThan(later.fence);
  await second.stop();
});

const linesOf = (page: string, part: string): string[] => findSample(page, part).trim().split("\n");

const SETTINGS = linesOf("docs/backends/redis.md", "appendonly yes");
const ACL_RULE = findSample(PAGE, "ACL SETUSER").replace("PASSWORD", "locks-secret");

const EXISTING_USERS: string[] = [
  "user default on >default-secret ~* &* +@all",
  "user app on >app-secret ~order:* +hset +hget",
];

/** Slows down the first append-only file as a large dataset would, so that a procedure that does not wait loses data. */
const SAVE_MICROSECONDS_PER_KEY = 300_000;

type User = "default" | "app" | "locks";
type UsersFile = "redis.conf" | "users.acl";

interface ConfiguredServer extends RedisServer {
  configFile: string;
  /** Starts the killed server again, with only the settings and data that it has saved. */
  restart(): Promise<void>;
}

function urlFor(server: RedisServer, user: User): string {
  return `redis://${user}:${user}-secret@${server.host}:${server.port}`;
}

function send(server: RedisServer, commandLine: string, user: User = "default"): Promise<string> {
  return sendOnce(urlFor(server, user), ...commandLine.trim().split(/\s+/));
}

function locksFor(server: RedisServer): Locks {
  const client = respClient(urlFor(server, "locks"));
  onTestFinished(() => client.close());

  return createLocks(command(async (args) => decodeReply(await client.send(...args))));
}

async function startServer(usersFile: UsersFile, extraSettings: string[] = []): Promise<ConfiguredServer> {
  const source = await findPrivateRedis();
  if (source.kind === "docker") throw new Error("This test uses a configuration file, so install redis-server.");

  const { path: dir, remove } = storageFolder();
  onTestFinished(remove);

  const settings = ["masterauth default-secret", "repl-diskless-sync-delay 0", "maxmemory-policy volatile-lru"];
  if (usersFile === "users.acl") {
    writeFileSync(join(dir, usersFile), EXISTING_USERS.join("\n"));
    settings.push(`aclfile "${join(dir, usersFile)}"`);
  } else {
    settings.push(...EXISTING_USERS);
  }

  const server = await spawnRedis(source.path, { dir, config: [...settings, ...extraSettings].join("\n") });
  onTestFinished(() => server.stop());

  return {
    ...server,
    configFile: join(dir, "redis.conf"),
    async restart(): Promise<void> {
      // The file is included last, because the fixture's own `--appendonly no` would otherwise override it.
      const args = ["--include", join(dir, "redis.conf")];
      const restartedServer = await spawnRedis(source.path, { dir, port: server.port, args });
      onTestFinished(() => restartedServer.stop());

      await untilShown(server, "INFO persistence", ["loading:0"]);
    },
  };
}

async function untilShown(server: RedisServer, infoCommand: string, expectedLines: string[]): Promise<void> {
  const showsAll = async (): Promise<boolean> => {
    const lines = (await send(server, infoCommand)).split("\r\n");
    return expectedLines.every((line) => lines.includes(line));
  };
  await until(showsAll, `${infoCommand} did not show ${expectedLines.join(", ")}`);
}

function addToConfiguration({ configFile }: ConfiguredServer, lines: string[]): void {
  appendFileSync(configFile, `\n${lines.join("\n")}`);
}

async function saveUser(server: ConfiguredServer, usersFile: UsersFile): Promise<void> {
  if (usersFile === "users.acl") {
    await send(server, "ACL SAVE");
    return;
  }

  const users = (await send(server, "ACL LIST")).split(",");
  const ownLine = users.filter((line) => line.startsWith("user locks "));
  addToConfiguration(server, ownLine);
}

async function followAppendOnlyProcedure(server: RedisServer): Promise<void> {
  await send(server, findSample(PAGE, "CONFIG SET appendonly"));
  await untilShown(server, "INFO persistence", linesOf(PAGE, "aof_rewrite_in_progress"));
  for (const line of linesOf(PAGE, "CONFIG SET appendfsync")) await send(server, line);
}

test.each<UsersFile>(["redis.conf", "users.acl"])(
  "the data, the user in %s and a held lock survive a crash of the primary and its replica",
  async (usersFile) => {
    const primary = await startServer(usersFile);
    const replica = await startServer(usersFile, [`replicaof ${primary.host} ${primary.port}`]);
    const servers = [replica, primary];
    await send(primary, "HSET order:1 state paid", "app");
    await untilReplicating({ ...primary, url: urlFor(primary, "default") });

    for (const server of servers) {
      await send(server, "SAVE");
      await send(server, `CONFIG SET rdb-key-save-delay ${SAVE_MICROSECONDS_PER_KEY}`);
      await followAppendOnlyProcedure(server);
      addToConfiguration(server, SETTINGS);

      await send(server, ACL_RULE);
      await saveUser(server, usersFile);
    }

    const lease = await locksFor(primary).acquire("job", { ttl: "5m" });
    const lockValue = await send(primary, "GET lock:job");
    await send(primary, "HSET order:2 state open", "app");
    await expect.poll(() => send(replica, "HGET order:2 state")).toBe("open");

    await Promise.all(servers.map((server) => server.kill("SIGKILL")));

    // The replica is checked while the primary is still down, so its data can only come from its own disk.
    for (const server of servers) {
      await server.restart();

      expect(await send(server, "HGET order:1 state", "app")).toBe("paid");
      expect(await send(server, "HGET order:2 state", "app")).toBe("open");
      expect(await send(server, "GET lock:job", "locks")).toBe(lockValue);
      await expect(sendOnce(server.url, "PING")).rejects.toThrow("NOAUTH");

      for (const setting of SETTINGS) {
        const [name, value] = setting.split(" ");
        expect(await send(server, `CONFIG GET ${name}`)).toBe(`${name},${value}`);
      }
    }

    const locks = locksFor(primary);
    expect(await locks.tryAcquire("job")).toBeNull();
    expect(await locks.restore({ name: "job", token: lease.token }).release()).toBe(true);
  },
);
