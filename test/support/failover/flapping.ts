// A primary, its replica and three Sentinels, with a network that can cut off the primary's machine and its Sentinel.
import { once } from "node:events";
import { connect, createServer, type Socket } from "node:net";
import { freePort } from "../servers/free-port.ts";
import { type RedisServer, startRedis } from "../servers/redis.ts";
import { untilReplicating } from "../servers/redis-replica.ts";
import { startSentinel } from "../servers/redis-sentinel.ts";
import { untilInfo } from "./planned.ts";

/** With "one connection", only the isolated Sentinel's commands reach the replica, so it misses every announcement. */
type NetworkState = "healthy" | "partitioned" | "one connection";

type Node = "primary" | "isolated Sentinel" | "replica" | "other Sentinel";

/** Clients connect to these servers directly, so they reach both sides of the partition. */
export interface FlappingDeployment {
  primary: RedisServer;
  replica: RedisServer;
  isolatedSentinel: RedisServer;
  setNetwork(state: NetworkState): void;
  stop(): Promise<void>;
}

const HOST = "127.0.0.1";

/** A Sentinel starts each connection by naming it after its ID. */
const ISOLATED_ID = "a".repeat(40);
const ISOLATED_NAME = `sentinel-${ISOLATED_ID.slice(0, 8)}`;

/** The proxies through which the nodes reach each other. Like TCP, they hold back bytes until a link recovers. */
class Network {
  #state: NetworkState = "healthy";
  readonly #flushes = new Set<() => void>();
  readonly #closers: (() => unknown)[] = [];

  set(state: NetworkState): void {
    this.#state = state;
    for (const flush of this.#flushes) flush();
  }

  /** Starts a node, which must announce the port of its proxy. */
  async add(node: Node, start: (port: number) => Promise<RedisServer>): Promise<[RedisServer, number]> {
    const port = await freePort();
    const server = await start(port);
    const proxy = createServer({ noDelay: true }, (caller) => this.#forward(caller, node, server));
    this.#closers.push(server.stop, () => proxy.close());

    await once(proxy.listen(port, HOST), "listening");
    return [server, port];
  }

  async stop(): Promise<void> {
    await Promise.all(this.#closers.map((close) => close()));
  }

  #forward(caller: Socket, node: Node, { port }: RedisServer): void {
    const callee = connect({ host: HOST, port, noDelay: true });
    const held: { to: Socket; bytes: Buffer }[] = [];
    let greeting = "";

    const flush = () => {
      if (!this.#isOpen(greeting, node)) return;
      for (const { to, bytes } of held.splice(0)) to.write(bytes);
    };
    this.#flushes.add(flush);

    for (const from of [caller, callee]) {
      const to = from === caller ? callee : caller;
      from.on("error", () => {});
      from.on("data", (bytes: Buffer) => {
        greeting ||= String(bytes);
        held.push({ to, bytes });
        flush();
      });
      from.on("close", () => {
        this.#flushes.delete(flush);
        to.destroySoon();
      });
    }
  }

  #isOpen(greeting: string, callee: Node): boolean {
    if (this.#state === "healthy") return true;

    const isReplication = !greeting.includes("sentinel-");
    if (isReplication) return false;

    const isFlapping = callee === "replica" && greeting.includes(`${ISOLATED_NAME}-cmd`);
    if (isFlapping) return this.#state === "one connection";

    const isCalleeIsolated = callee === "primary" || callee === "isolated Sentinel";
    return greeting.includes(ISOLATED_NAME) === isCalleeIsolated;
  }
}

export async function startFlappingDeployment(): Promise<FlappingDeployment> {
  const network = new Network();

  const addServer = (node: Node, ...args: string[]) =>
    network.add(node, (port) => startRedis({ args: ["--replica-announce-port", `${port}`, ...args] }));
  const [primary, primaryPort] = await addServer("primary");
  const [replica] = await addServer("replica", "--replicaof", HOST, `${primaryPort}`);
  await untilReplicating(primary);

  async function addSentinel(node: Node, ...settings: string[]): Promise<RedisServer> {
    // The short timeout only matters if an election has to be repeated.
    const timing = ["down-after-milliseconds it 5000", "failover-timeout it 10000"];
    const [sentinel] = await network.add(node, (port) =>
      startSentinel(
        { host: HOST, port: primaryPort },
        { quorum: 2, settings: [...timing, ...settings, `announce-port ${port}`] },
      ),
    );
    return sentinel;
  }
  const isolatedSentinel = await addSentinel("isolated Sentinel", `myid ${ISOLATED_ID}`);
  const sentinels = [isolatedSentinel, await addSentinel("other Sentinel"), await addSentinel("other Sentinel")];
  await Promise.all(sentinels.map((sentinel) => untilInfo(sentinel, /slaves=1,sentinels=3/)));

  return { primary, replica, isolatedSentinel, setNetwork: (state) => network.set(state), stop: () => network.stop() };
}
