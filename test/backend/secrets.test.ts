// No error, event or logged lease shows a password or a lock's token.
import { format, inspect } from "node:util";
import { Pool } from "pg";
import { describe, expect, test } from "vitest";
import { database } from "../../adapters/database.ts";
import type { Locks } from "../../src/index.ts";
import { instrument } from "../../src/otel.ts";
import { singleFlight } from "../../src/single-flight.ts";
import { failsWith, rejection } from "../support/outcome.ts";
import { listFirst } from "../support/virtual/inspect.ts";
import { virtualLocks } from "../support/virtual/locks.ts";
import type { Call, Wire } from "../support/virtual/wire.ts";

const PASSWORD = "hunter2-of-redis";
const BEARER = "AXyz0bearer_TOKEN";

/** Realistic client errors that leak the command, the URL and the headers in every possible place. */
const LEAKS: Record<string, (command: string) => unknown> = {
  "in the message": (command) => new Error(`ERR with args: ${command} at redis://default:${PASSWORD}@db.example:6379`),
  "deep in causes": (command) =>
    new Error("a", {
      cause: new Error(`Bearer ${BEARER}`, { cause: { message: `rediss://:${PASSWORD}@h ${command}` } }),
    }),
  "in an AggregateError": (command) =>
    new AggregateError([new Error(`connect redis://u:${PASSWORD}@[::1]:6379 ${command}`)], ""),
  "in properties, the stack and the name": (command) =>
    Object.assign(new Error("ReplyError"), {
      name: command,
      code: `redis://u:${PASSWORD}@h`,
      stack: `Error: ${command}\n at Bearer ${BEARER} redis://u:${PASSWORD}@h`,
      command: { name: "evalsha", args: command.split(" ") },
      options: { password: PASSWORD, headers: { authorization: `Bearer ${BEARER}` } },
    }),
  "in a thrown object": (command) => ({
    message: `{"args":"${command}","authorization":"Bearer ${BEARER}"}`,
    toString: () => command,
  }),
  "in the URL that Deno repeats": () => new Error(`error sending request for url (https://db/0,password=${PASSWORD})`),
  "in a password with an apostrophe, which encodeURIComponent keeps": () =>
    new Error(`could not connect to 'redis://default:${PASSWORD}'s@db.example'`),
  "in a URL's query": () => new Error(`error sending request for url (https://db/?_token=${BEARER})`),
  "in a URL's query, after an apostrophe and an at sign": () =>
    new Error(`error sending request for url (https://db/?_token=a'b@${BEARER})`),
  "in JSON": (command) =>
    new Error(JSON.stringify({ body: command.split(" "), headers: { Authorization: `Bearer ${BEARER}` } })),
  "as a definitive refusal": (command) =>
    Object.assign(new Error(`WRONGPASS ${command} https://user:${PASSWORD}@x.upstash.io`), { definitive: true }),
};

/** Returns everything that a logger could print for a value. */
function printable(value: unknown): string {
  const seen = new Set<unknown>();
  const parts: string[] = [];
  function visit(item: unknown): void {
    if (seen.has(item)) return;
    seen.add(item);
    parts.push(String(item), inspect(item, { depth: 20, showHidden: true, getters: true }), JSON.stringify(item) ?? "");
    if (typeof item !== "object" || item === null) return;
    for (const key of Reflect.ownKeys(item)) if (key !== "clock") visit((item as Record<PropertyKey, unknown>)[key]);
  }
  visit(value);
  return parts.join("\n");
}

function secretsIn(value: unknown, network: Wire): string[] {
  const text = printable(value);
  const tokens = network.calls.map(({ token }) => token.slice(0, 23)).filter((token) => /^t[\w-]{22}$/.test(token));
  return [PASSWORD, BEARER, ...tokens].filter((secret) => text.includes(secret));
}

const commandLine = (call: Call): string => `evalsha 5b1f 2 lock:x fence.7t5:lock:x ${call.args.join(" ")}`;

test("an error hides the password, but keeps the lock name, the code and the host", async () => {
  const { locks, network } = virtualLocks();
  network.treat = () => ({ refuses: new Error(`connect ETIMEDOUT redis://default:${PASSWORD}@db.example:6379`) });

  const { message } = await failsWith("BACKEND", locks.tryAcquire("invoice:42"));

  expect(message).not.toContain(PASSWORD);
  expect(message).toMatch(/"invoice:42".*ETIMEDOUT.*db\.example:6379/);
});

describe.each(Object.entries(LEAKS))("a client error with secrets %s", (_, leak) => {
  /** Makes every operation fail with the client error. */
  async function failEverything() {
    const { clock, locks, network, events } = virtualLocks({ owner: "worker 7", ttl: "5s", commandTimeout: "1s" });
    const errorOf = (call: Promise<unknown>) => clock.runUntilSettled(rejection(call));

    network.treat = (call) => ({ refuses: leak(commandLine(call)) });
    const callErrors = [
      await errorOf(locks.acquire("x", { wait: "1s" })),
      await errorOf(locks.tryAcquire("x")),
      await errorOf(locks.request("x", { ifAvailable: true }, () => {})),
      await errorOf(locks.query("x")),
      await errorOf(locks.forceRelease("x")),
      await errorOf(listFirst(locks)),
    ];

    network.treat = () => undefined;
    const lease = await locks.acquire("x", { renew: true });
    network.treat = (call) => ({ throws: leak(commandLine(call)) });
    const leaseErrors = [
      await errorOf(lease.extend()),
      await errorOf(lease.verify()),
      await errorOf(locks.restore({ name: "x", token: lease.token }).release()),
    ];

    await clock.advance("1m");
    return { network, events, errors: [...callErrors, ...leaseErrors, lease.signal.reason] };
  }

  test("leaks through no error", async () => {
    const { network, errors } = await failEverything();

    expect(errors).toHaveLength(10);
    for (const error of errors) expect(secretsIn(error, network)).toEqual([]);
  });

  test("leaks through no event", async () => {
    const { network, events } = await failEverything();

    expect(events.length).toBeGreaterThan(3);
    for (const event of events) expect(secretsIn(event, network)).toEqual([]);
  });
});

test("a malformed response does not leak a token, whole or truncated", async () => {
  for (let padding = 0; padding < 90; padding += 7) {
    const { locks, network, events } = virtualLocks();
    network.treat = ({ token }) => ({ replacementReply: [`${"x".repeat(padding)} ${token}`, token] });

    const error = await rejection(locks.tryAcquire("x"));

    const text = printable(error) + printable(events);
    for (const { token } of network.calls)
      expect(text, `after ${padding} characters`).not.toContain(token.slice(0, 12));
  }
});

test.each([
  "getaddrinfo ENOTFOUND db.example:6379",
  "getaddrinfo ENOTFOUND tenant-locks-production.example",
  "getaddrinfo ENOTFOUND db.example:undefined",
  "getaddrinfo ENOTFOUND $DB_HOST:$DB_PORT",
  "getaddrinfo ENOTFOUND db.example:5432:5432",
  "getaddrinfo ENOTFOUND db.example (attempt=3)",
  "getaddrinfo ENOTFOUND redis://[fd00::a]:6379",
  "connect ECONNREFUSED fd00::a:6379",
  "connect ENOENT /run/env=dev/redis@6379.sock",
  "connect ENOENT /cloudsql/shop:europe-west1:db/.s.PGSQL.5432",
  "Failed to parse URL from db.example: Invalid URL",
])("an address without a secret stays visible in %j", async (message) => {
  const { locks, network } = virtualLocks();
  network.treat = () => ({ refuses: new Error(message) });

  await expect(locks.tryAcquire("x")).rejects.toThrow(message);
});

test.each([
  "getaddrinfo ENOTFOUND app:$MadeUpPASSPORT",
  "Failed to parse URL from https://app:12:34/MadeUp",
  "error sending request for url (https://db/?_token=x,password=a&MadeUp)",
])("a password that resembles a port or follows a token is hidden in %j", async (message) => {
  const { locks, network } = virtualLocks();
  network.treat = () => ({ refuses: new Error(message) });

  await expect(locks.tryAcquire("x")).rejects.toThrow("<malformed address>");
});

test("a usage error does not repeat a misplaced secret, whole or truncated", async () => {
  const { locks, network } = virtualLocks();
  const { token } = await locks.acquire("x");

  for (const secret of [token, `redis://:${PASSWORD.repeat(9)} x@db.example`, `db.example,password=${PASSWORD}`]) {
    const errors = [
      await rejection(locks.acquire("x", secret as never)),
      await rejection(Promise.resolve().then(() => database(new Pool(), { table: secret }))),
    ];

    expect(errors).toMatchObject(Array(2).fill({ message: expect.stringContaining("but got") }));
    expect(secretsIn(errors, network)).toEqual([]);
  }
});

test("a lease's JSON has its name, owner, mode and deadline", async () => {
  const { locks } = virtualLocks();
  const lease = await locks.acquire("x", { owner: "worker 7", renew: true });

  const json: unknown = JSON.parse(JSON.stringify(lease));

  expect(json).toEqual({ name: "x", owner: "worker 7", mode: "exclusive", expiresAt: lease.expiresAt });
});

test("a logged lease never shows its token", async () => {
  const { locks } = virtualLocks();
  const lease = await locks.acquire("x", { owner: "worker 7", renew: true });
  // Reading the signal creates it, so a logger can reach it too.
  expect(lease.signal.aborted).toBe(false);
  expect(lease.token).toMatch(/^t[\w-]{22} worker 7$/);

  const logged = [
    inspect(lease, { depth: 20, showHidden: true }),
    inspect({ deep: [lease] }),
    String(lease),
    JSON.stringify({ lease }),
    JSON.stringify({ ...lease }),
  ];

  for (const text of logged) expect(text).not.toContain(lease.token.slice(1, 23));
  expect(Object.keys(lease)).toEqual([]);
});

test.each<[string, (locks: Locks) => Locks]>([
  ["plain", (locks) => locks],
  ["traced", (locks) => instrument().traced(locks)],
])("console.log shows the JSON of a %s lease", async (_, decorate) => {
  const { locks } = virtualLocks();

  await using lease = await decorate(locks).acquire("x", { owner: "worker 7" });

  expect(format(lease)).toBe(format(lease.toJSON()));
});

test("a copy of a lease from lodash's cloneDeep can be logged", async () => {
  await using lease = await virtualLocks().locks.acquire("x");

  // Like cloneDeep, this keeps the prototype but not the private fields.
  const copy = Object.assign(Object.create(Object.getPrototypeOf(lease)), lease);

  expect(format(copy)).toBe("{}");
});

test.each<[string, (locks: Locks, work: () => Promise<object>) => Promise<unknown>]>([
  ["request", (locks, work) => locks.request("x", work)],
  ["singleFlight", (locks, work) => singleFlight(locks, "x", { keep: "1m" }, work)],
])("a logged LockLostError from %s does not show the callback's result", async (_, call) => {
  const { locks } = virtualLocks();
  const work = () => locks.forceRelease("x").then(() => ({ accessToken: BEARER }));

  const error = await failsWith("LOST", call(locks, work));

  expect(error.result).toEqual({ accessToken: BEARER });
  expect(format(error)).not.toContain(BEARER);
  expect(JSON.stringify(error)).not.toContain(BEARER);
  expect(format({ ...error })).not.toContain(BEARER);
});

// In quadratic time, each of these would take far longer than the test's timeout.
test.each(["://", "@", "password ", "t", " "])("a lock name of a million times %j is rejected", async (part) => {
  await expect(virtualLocks().locks.acquire(part.repeat(1_000_000))).rejects.toThrow(/1024 bytes/);
});

test("an error that repeats 200,000 URLs without a space is redacted", async () => {
  const { locks, network } = virtualLocks();
  const urls = "https://shop.example/1,".repeat(200_000);
  network.treat = () => ({ refuses: new Error(`redis://default:${PASSWORD}@db.example params: ${urls}`) });

  await expect(locks.tryAcquire("x")).rejects.toThrow("redis://<secret>@db.example params: https://shop.example/1,");
});

test("an error with a million periods in its middle loses only those at its end", async () => {
  const { locks, network } = virtualLocks();
  network.treat = () => ({ refuses: new Error(`ERR ${".".repeat(1_000_000)} invalid...`) });

  await expect(locks.tryAcquire("x")).rejects.toThrow("(1000012 characters)");
});

/** The message that a caller gets if the backend fails with this text. */
async function messageFor(text: (token: string) => string): Promise<string> {
  const { locks, network, clock } = virtualLocks();
  network.treat = ({ token }) => ({ refuses: new Error(text(token)) });
  const error = await failsWith("BACKEND", clock.runUntilSettled(locks.tryAcquire("x")));
  return error.message;
}

test.each([
  "background_tasks_distributed_locks",
  "background-tasks-distributed-locks",
  "ImportJobsDistributedLocksV2",
  "app.tenant_distributed_lock",
])("an error shows the table name %s", async (table) => {
  expect(await messageFor(() => `no table ${table}`)).toContain(table);
});

test.each(["", " ", '"', ".", "?", ":", "17", "\\n", "\\x1f", "\\u001f", "%3A"])(
  "an error hides a token that follows %j",
  async (before) => {
    expect(await messageFor((token) => before + token)).toContain(`${before}<token>`);
  },
);
