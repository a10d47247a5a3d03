// The programs that the cold-start benchmark runs, as plain JavaScript, because stripping types costs CPU time too.

export type Format = "ESM" | "CommonJS";

export interface ColdProgram {
  name: string;
  protocol: "TCP" | "REST";
  /** The modules to import, by the name of their variable. */
  modules: Record<string, string>;
  /** Acquires and releases a lock. It has `redis` over TCP, and `url` and `token` over REST. */
  firstLock: string;
}

const holdfastWith = (adapter: string) => `await core.createLocks(${adapter}).request("cold", () => {});`;

export const COLD_PROGRAMS: readonly ColdProgram[] = [
  {
    name: "holdfast",
    protocol: "TCP",
    modules: { core: "holdfast", adapter: "holdfast/ioredis" },
    firstLock: holdfastWith("adapter.ioredis(redis)"),
  },
  {
    name: "redis-semaphore",
    protocol: "TCP",
    modules: { peer: "redis-semaphore" },
    firstLock: 'const mutex = new peer.Mutex(redis, "cold"); await mutex.acquire(); await mutex.release();',
  },
  {
    name: "redlock",
    protocol: "TCP",
    modules: { peer: "redlock" },
    firstLock: 'await (await new peer.default([redis]).acquire(["cold"], 10000)).release();',
  },
  {
    name: "holdfast",
    protocol: "REST",
    modules: { core: "holdfast", adapter: "holdfast/upstash" },
    firstLock: holdfastWith("adapter.upstash({ url, token })"),
  },
  {
    name: "holdfast, upstash(client)",
    protocol: "REST",
    modules: { core: "holdfast", adapter: "holdfast/upstash", client: "@upstash/redis" },
    firstLock: holdfastWith("adapter.upstash(new client.Redis({ url, token }))"),
  },
  {
    name: "@upstash/lock",
    protocol: "REST",
    modules: { peer: "@upstash/lock", client: "@upstash/redis" },
    firstLock: `const lock = new peer.Lock({ redis: new client.Redis({ url, token }), id: "cold" });
      await lock.acquire(); await lock.release();`,
  },
];

/** The program prints the milliseconds of CPU time for its imports, and for those and the first lock. */
export function sourceOf({ protocol, modules, firstLock }: ColdProgram, format: Format): string {
  const load = (name: string) => (format === "ESM" ? `await import("${name}")` : `require("${name}")`);
  // Every library needs this client, so it is not counted.
  const connect = `const redis = new (${load("ioredis")}).Redis(port, "127.0.0.1"); await redis.ping();`;

  return `(async () => {
    const { port, url, token } = JSON.parse(process.argv[2]);
    ${protocol === "TCP" ? connect : ""}
    const start = process.cpuUsage();
    const elapsed = () => { const { user, system } = process.cpuUsage(start); return (user + system) / 1000; };

    ${Object.entries(modules)
      .map(([variable, name]) => `const ${variable} = ${load(name)};`)
      .join("\n")}
    const imports = elapsed();
    ${firstLock}
    const total = elapsed();

    process.stdout.write(JSON.stringify({ imports, total }), () => process.exit());
  })();`;
}
