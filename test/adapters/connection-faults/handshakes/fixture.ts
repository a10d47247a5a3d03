import { command } from "../../../../adapters/command.ts";
import { createLocks, isLockError, type Locks } from "../../../../src/index.ts";
import { startTcpProxy, type TcpProxy } from "../../../support/network/tcp-proxy.ts";
import { outcome } from "../../../support/outcome.ts";
import { decodeReply, respClient, sendOnce } from "../../../support/redis/resp.ts";
import { startRedis } from "../../../support/servers/redis.ts";
import { startSentinel } from "../../../support/servers/redis-sentinel.ts";
import { until } from "../../../support/until.ts";
import { SECRET, withLogin } from "../entries.ts";
import { type HandshakeClient, LOGIN } from "./clients.ts";

/** A private Redis behind a proxy, on which a plain client holds the lock "job" in `DATABASE`. */
export interface Fixture extends AsyncDisposable {
  client: HandshakeClient;
  proxy: TcpProxy;
  /** Sends a command as the administrator, and not through the proxy. */
  send(...command: string[]): Promise<string>;
  /** Connects the client under test, with the database in its options. */
  connect(): Promise<Locks>;
  /** Connects the client under test to database 0, and calls its `select()`. */
  connectAndSelect(): Promise<Locks>;
  /** Waits until these bytes have passed the proxy, counting from this call. */
  untilTraffic(pattern: RegExp): Promise<void>;
}

export const SECOND_HOLDER = "The lock has a second holder";
export const NO_RECOVERY = "The client did not recover";

export const DATABASE = 2;
const PATIENT = { ttl: "10m", commandTimeout: "10s" } as const;

export async function openFixture(client: HandshakeClient): Promise<Fixture> {
  await using stack = new AsyncDisposableStack();
  const server = await startRedis({ args: ["--requirepass", SECRET, "--lua-time-limit", "10"] });
  // Redis ignores SIGTERM during a script.
  stack.defer(() => server.kill("SIGKILL").then(server.stop));
  const url = withLogin(server.url, "default");
  await sendOnce(url, "ACL", "SETUSER", LOGIN.username, "on", `>${LOGIN.password}`, "~*", "&*", "+@all");

  const plain = stack.adopt(respClient(`${url}/${DATABASE}`), (plain) => plain.close());
  const holder = stack.use(
    createLocks(
      command((args) => plain.send(...args).then(decodeReply)),
      PATIENT,
    ),
  );
  await holder.acquire("job");

  let traffic = "";
  const proxy = await startTcpProxy(server.port, server.host, (bytes) => {
    traffic += bytes;
  });
  stack.defer(proxy.close);

  const address = { host: "127.0.0.1", port: proxy.port };
  if (client.hasSentinel) {
    const sentinel = await startSentinel(address, { settings: [`auth-pass it ${SECRET}`] });
    stack.defer(sentinel.stop);
    address.port = sentinel.port;
  }

  const opened = stack.move();
  async function connectTo(database: number): Promise<Locks> {
    const connection = opened.adopt(
      await client.open(address, database),
      async ({ close }) => void (await outcome(Promise.resolve().then(close))),
    );
    if (database !== DATABASE) await connection.select?.(DATABASE);
    return opened.use(createLocks(connection.createTransport(), PATIENT));
  }

  return {
    client,
    proxy,
    send: (...args) => sendOnce(url, ...args),
    connect: () => connectTo(DATABASE),
    connectAndSelect: () => connectTo(0),
    untilTraffic(pattern) {
      const start = traffic.length;
      return until(async () => pattern.test(traffic.slice(start)), `${pattern} did not pass the proxy`);
    },
    [Symbol.asyncDispose]: () => opened.disposeAsync(),
  };
}

/** Tries to acquire the plain client's lock, and rejects if that succeeds. */
export async function contend(locks: Locks): Promise<"held" | "unavailable"> {
  const { value: lease, error } = await outcome(locks.tryAcquire("job"));
  if (lease) throw new Error(SECOND_HOLDER);
  if (isLockError(error, "BACKEND")) return "unavailable";
  if (error) throw error;
  return "held";
}

/** Waits until the client works, and finds the lock held. */
export function untilHeld(locks: Locks): Promise<void> {
  return until(async () => (await contend(locks)) === "held", NO_RECOVERY, 20_000);
}
