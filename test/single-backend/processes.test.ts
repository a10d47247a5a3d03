import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";
import { afterAll, beforeAll, describe, expect, inject, test } from "vitest";
import { createLocks, type Locks } from "../../src/index.ts";
import { CLIENTS, type ConnectedTransport } from "../support/redis/clients.ts";
import { type RespClient, respClient } from "../support/redis/resp.ts";
import { until } from "../support/until.ts";
import { type RestServer, startRestServer } from "../support/upstash/server.ts";
import type { Order, Said } from "./waiter.ts";

/** Longer than any step here takes, even on a busy machine. */
const TIME_LIMIT = 45_000;
const KINDS = ["ioredis 6", "node-redis 6", "REST"];
const script = fileURLToPath(new URL("./waiter.ts", import.meta.url));
const prefix = `${inject("redisPrefix")}fair:`;

interface Waiter {
  said: Said[];
  send(order: Order): void;
  kill(signal: NodeJS.Signals): void;
  /** Kills the process and resolves when it has exited. */
  killed(): Promise<void>;
}

const children: ChildProcess[] = [];
let redis: RespClient;
let rest: RestServer;
let client: ConnectedTransport;
let locks: Locks;
let waiters: Waiter[];
beforeAll(async () => {
  redis = respClient(inject("redisUrl"));
  rest = await startRestServer({ redisUrl: inject("redisUrl") });
  client = await CLIENTS["ioredis 6"](inject("redisUrl"));
  locks = createLocks(client.transport, { prefix, fair: true, ttl: "1m" });
  waiters = await Promise.all(KINDS.map(start));
});
afterAll(async () => {
  for (const child of children) child.kill("SIGKILL");
  await locks.close();
  client.close();
  redis.close();
  await rest.close();
});

async function start(kind: string): Promise<Waiter> {
  const address = kind === "REST" ? [rest.url, rest.token] : [inject("redisUrl"), ""];
  const child = spawn(process.execPath, [script, kind, ...address, prefix], { stdio: ["pipe", "pipe", "inherit"] });
  children.push(child);
  const exited = once(child, "exit");
  const said: Said[] = [];
  createInterface({ input: child.stdout }).on("line", (line) => said.push(JSON.parse(line)));
  await until(async () => said.length > 0, "a process did not start", TIME_LIMIT);
  return {
    said,
    send: (order) => void child.stdin.write(`${JSON.stringify(order)}\n`),
    kill: (signal) => void child.kill(signal),
    async killed() {
      child.kill("SIGKILL");
      await exited;
    },
  };
}

const standing = async (name: string) => Number(await redis.send("ZCOUNT", `queue.b0v5:${prefix}${name}`, "0", "1e12"));

/** Sends an order to a process, and waits until its caller has joined the queue. */
async function enqueue(waiter: Waiter, order: Order): Promise<void> {
  const before = await standing(order.name);
  waiter.send(order);
  await until(async () => (await standing(order.name)) > before, `${order.id} is not queued`, TIME_LIMIT);
}

async function received(from: Waiter[], id: string, event: Said["event"]): Promise<Said> {
  const all = () => from.flatMap(({ said }) => said);
  const found = () => all().find((each) => each.id === id && each.event === event);
  await until(async () => !!found(), `${id} was not ${event}`, TIME_LIMIT);
  expect(all().filter((each) => each.event === "failed")).toEqual([]);
  return found() as Said;
}

/** Returns the holders in order. Fails if two overlapped, or if a later one had a smaller fencing token. */
function turns(from: Waiter[], name: string): string[] {
  const said = from.flatMap((waiter) => waiter.said).filter(({ id }) => id.startsWith(`${name}-`));
  const granted = said.filter(({ event }) => event === "granted").sort((a, b) => (a.fence ?? 0) - (b.fence ?? 0));
  let end = 0;
  for (const { id, at } of granted) {
    expect(at, id).toBeGreaterThanOrEqual(end);
    end = said.find((each) => each.id === id && each.event === "released")?.at ?? end;
  }
  return granted.map(({ id }) => id);
}

describe.concurrent("across processes and clients", { timeout: 3 * TIME_LIMIT }, () => {
  test("waiters are served one at a time in FIFO order", async () => {
    const name = "order";
    const holder = await locks.acquire(name);
    const ids = [..."abcdefghi"].map((letter) => `${name}-${letter}`);
    for (const [index, id] of ids.entries())
      await enqueue(waiters[index % 3] as Waiter, { id, name, hold: 20, options: { renew: index % 2 === 0 } });
    await holder.release();
    for (const id of ids) await received(waiters, id, "released");
    expect(turns(waiters, name)).toEqual(ids);
  });

  test("a killed holder keeps the lock for its full TTL, and then the first waiter acquires it", async () => {
    const name = "holder";
    const doomed = await start("ioredis 6");
    doomed.send({ id: "doomed", name, hold: 60_000, options: { ttl: "2s" } });
    await received([doomed], "doomed", "granted");
    const ids = [0, 1, 2].map((index) => `${name}-${index}`);
    for (const [index, id] of ids.entries()) await enqueue(waiters[index] as Waiter, { id, name, hold: 5 });
    await doomed.killed();
    const before = Date.now();
    const left = Number(await redis.send("PTTL", prefix + name));
    const { at } = await received(waiters, ids[0] as string, "granted");
    // Redis expires a key at most a few milliseconds late, and never early.
    expect(at).toBeGreaterThanOrEqual(before + left - 1);
    await received(waiters, ids[2] as string, "released");
    expect(turns(waiters, name)).toEqual(ids);
  });

  test.each(["ioredis 6", "REST"])(
    "the queue moves on if a waiter (%s) is paused during a handoff and then killed",
    async (kind) => {
      const name = `handed ${kind}`;
      const doomed = await start(kind);
      const holder = await locks.acquire(name);
      await enqueue(doomed, { id: "doomed", name, hold: 60_000 });
      await enqueue(waiters[0] as Waiter, { id: `${name}-next`, name, hold: 5 });
      doomed.kill("SIGSTOP");
      await holder.release();
      expect((await locks.query(name)).holders).toMatchObject([{ owner: "doomed" }]);
      await doomed.killed();
      await received(waiters, `${name}-next`, "released");
      expect(doomed.said.filter(({ event }) => event === "granted")).toEqual([]);
    },
  );

  test("a waiter that is paused until its queue entry expires waits again when it resumes", async () => {
    const name = "stopped";
    const stopped = await start("node-redis 6");
    const holder = await locks.acquire(name);
    await enqueue(stopped, { id: `${name}-first`, name, hold: 5 });
    await enqueue(waiters[0] as Waiter, { id: `${name}-next`, name, hold: 500 });
    stopped.kill("SIGSTOP");
    // The paused waiter is handed the lock, but does not find out until the handoff has expired.
    await holder.release();
    await received(waiters, `${name}-next`, "granted");
    stopped.kill("SIGCONT");
    await received([stopped], `${name}-first`, "released");
    expect(turns([...waiters, stopped], name)).toEqual([`${name}-next`, `${name}-first`]);
  });
});
