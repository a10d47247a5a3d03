// Measures the Redis CPU time of a lock, compared with a minimal lock, and its memory use.
// Usage: node test/bench/redis-capacity.ts
import { createLocks } from "../../src/index.ts";
import { replyText, respClient } from "../support/redis/resp.ts";
import { tcpClient } from "../support/redis/tcp-clients.ts";
import { startRedis } from "../support/servers/redis.ts";

const ROUNDS = 5;
const LOCKS = 10_000;
const AT_ONCE = 64;
const COMPARE_AND_DELETE =
  "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) end return 0";

const server = await startRedis();
const redis = respClient(server.url);
const { transport, close } = await tcpClient("ioredis", server.url);
const fenced = createLocks(transport);
const unfenced = createLocks(transport, { fence: false });
const nothing = () => {};

const contestants: Record<string, (name: string) => Promise<unknown>> = {
  async "`SET NX PX`, compare and delete"(name) {
    await transport.set(name, "value", { nx: true, px: 30_000 });
    await transport.eval(COMPARE_AND_DELETE, [name], ["value"]);
  },
  "`request`, `fence: false`": (name) => unfenced.request(name, nothing),
  "`request`": (name) => fenced.request(name, nothing),
  "`query`": (name) => fenced.query(name),
};

/** Seconds of CPU time that the server has used so far. */
async function used(): Promise<number> {
  const info = replyText(await redis.send("INFO", "cpu"));
  return [...info.matchAll(/^used_cpu_(?:user|sys):([\d.]+)/gm)].reduce((sum, [, each]) => sum + Number(each), 0);
}

const taken: Record<string, number[]> = {};
for (let round = 0; round < ROUNDS; round++) {
  for (const [what, once] of Object.entries(contestants)) {
    const before = await used();
    for (let done = 0; done < LOCKS; done += AT_ONCE)
      await Promise.all(Array.from({ length: AT_ONCE }, (_, index) => once(`name ${index}`)));
    taken[what] = [...(taken[what] ?? []), (((await used()) - before) * 1e6) / LOCKS];
  }
}

const middle = (values: number[]) => values.sort((a, b) => a - b)[Math.floor(values.length / 2)] as number;
const [least = [1]] = Object.values(taken);
console.log("| | CPU of Redis, µs | of the least |\n|---|---|---|");
for (const [what, each] of Object.entries(taken))
  console.log(`| ${what} | ${middle(each).toFixed(0)} | ${(middle(each) / middle(least)).toFixed(1)} |`);

/** The memory per lock in bytes after these steps, averaged over many locks. */
async function bytes(...steps: ((name: string) => Promise<unknown>)[]): Promise<number> {
  const memory = async () => Number(/^used_memory:(\d+)/m.exec(replyText(await redis.send("INFO", "memory")))?.[1]);
  await redis.send("FLUSHALL");
  const before = await memory();
  for (const step of steps)
    for (let done = 0; done < 1024; done += AT_ONCE)
      await Promise.all(Array.from({ length: AT_ONCE }, (_, index) => step(`invoice:${100_000 + done + index}`)));
  return Math.round(((await memory()) - before) / 1024);
}

/** Deletes its receipt, which would expire within 30 seconds, and is measured apart. */
async function cycle(name: string): Promise<void> {
  await fenced.request(name, nothing);
  const receipts = (await redis.send("KEYS", `*${name}#*`)) as Buffer[];
  await redis.send("DEL", ...receipts.map(String));
}
console.log("\n| | bytes |\n|---|---|");
console.log(`| held, with a fence | ${await bytes((name) => fenced.acquire(name))} |`);
console.log(`| held, \`fence: false\` | ${await bytes((name) => unfenced.acquire(name))} |`);
console.log(`| released, after one grant with a fence | ${await bytes(cycle)} |`);
console.log(`| released, after nine | ${await bytes(...Array<typeof cycle>(9).fill(cycle))} |`);
console.log(`| a receipt | ${await bytes((name) => unfenced.request(name, nothing))} |`);

close();
redis.close();
await server.stop();
