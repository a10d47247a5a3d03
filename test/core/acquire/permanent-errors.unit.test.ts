// A wait outlasts an error that may go away, and ends at one that a retry cannot fix.
import { describe, expect, test } from "vitest";
import { command } from "../../../adapters/command.ts";
import { database } from "../../../adapters/database.ts";
import { durableObject } from "../../../adapters/durable-object.ts";
import { ioredis } from "../../../adapters/ioredis.ts";
import { nodeRedis } from "../../../adapters/node-redis.ts";
import { upstash } from "../../../adapters/upstash.ts";
import { createLocks, type Transport } from "../../../src/index.ts";
import { quorum } from "../../../src/quorum.ts";
import { rejection } from "../../support/outcome.ts";
import { startStopwatch } from "../../support/virtual/inspect.ts";
import { lockKeys, virtualLocks } from "../../support/virtual/locks.ts";
import { BLACK_HOLE } from "../../support/virtual/wire.ts";

const coded = (code: string, message = code) => Object.assign(new Error(message), { code });
const fetchFailed = (code: string) => new TypeError("fetch failed", { cause: coded(code) });
const respond = (reply: Error | Response) => async () => {
  if (reply instanceof Error) throw reply;
  return new Response(await reply.text(), reply);
};
const status = (status: number, body = "") => ({ status, text: async () => body }) as Response;

const pg = (error: Error) => database({ query: respond(error) });
const postgres = (code: string, message?: string) => pg(coded(code, message));
const turso = (code: string, message?: string) => database({ batch() {}, execute: respond(coded(code, message)) });
const d1 = (message: string) =>
  database({ batch() {}, prepare: () => ({ bind: () => ({ all: respond(new Error(`D1_ERROR: ${message}`)) }) }) });
const rest = (reply: Error | Response) => upstash({ url: "https://x.invalid", token: "t", fetch: respond(reply) });
const redis = (error: Error) => command(respond(error));
const object = (reply: Error | Response) =>
  durableObject({ idFromName: () => ({}), get: () => ({ fetch: respond(reply) }) });

const BUG = new TypeError("Cannot read properties of undefined (reading 'fetch')");
const MOVED = new Error("MOVED 1 127.0.0.1:7001");
const SYNTAX = postgres("42601", "syntax error");

const PERMANENT: [string, Transport, advice: string][] = [
  ["a syntax error", SYNTAX, "supported version"],
  ["a missing function", postgres("42883"), "supported version"],
  ["a missing feature", postgres("0A000"), "supported version"],
  ["a pooler's unknown database", postgres("08P01", "no such database: shop"), "database name"],
  ["a pooler's unknown user", postgres("08P01", "no such user"), "username"],
  ["D1's daily quota", d1("Your account has exceeded D1's free tier daily row write limit."), "midnight"],
  ["D1's spending cap", d1("This account has exceeded its spending cap."), "Raise the spending cap"],
  ["a full D1 database", d1("Exceeded maximum DB size."), "storage limit"],
  ["an expired certificate", rest(fetchFailed("CERT_HAS_EXPIRED")), "certificate"],
  ["another host's certificate", rest(fetchFailed("ERR_TLS_CERT_ALTNAME_INVALID")), "certificate"],
  ["a self-signed certificate in the chain", rest(fetchFailed("SELF_SIGNED_CERT_IN_CHAIN")), "certificate"],
  ["an incompatible Redis", redis(new Error("ERR syntax error")), "doctor"],
  ["another Durable Object class", object(new Error("Handler does not export a fetch() function.")), "class_name"],
  ["another Durable Object's 404", object(status(404)), "class_name"],
];

const TEMPORARY: [string, Transport, advice?: string][] = [
  ...["57P01", "57P03", "53300", "08006", "25006", "XX000", "42P05", "ECONNREFUSED", "ENOTFOUND"].map(
    (code): [string, Transport] => [`PostgreSQL's ${code}`, postgres(code)],
  ),
  ["a pooler without its server", postgres("08P01", "server login has been failing, try again later")],
  ["a full pooler", postgres("08P01", "no more connections allowed (max_client_conn)")],
  ["a stale prepared statement", postgres("0A000", "cached plan must not change result type")],
  ["an HTTP driver's network failure", pg(new TypeError("Failed to fetch"))],
  ["D1's dropped connection", d1("Network connection lost.")],
  ["a DNS failure", rest(fetchFailed("ENOTFOUND"))],
  ["a slow TLS handshake", rest(fetchFailed("ERR_TLS_HANDSHAKE_TIMEOUT"))],
  ["a translated network failure", rest(new TypeError("Abgebrochen"))],
  ["a bad gateway", rest(status(502))],
  ["Upstash's throttling", rest(status(200, '{"error":"… temporarily rate-limited"}')), "Send fewer requests"],
  ["a cluster without its slots", nodeRedis({ masters: [], nodeClient() {}, sendCommand: respond(BUG) })],
  ["a Durable Object's reset", object(new Error("Durable Object reset because its code was updated."))],
  ["a Durable Object's TypeError", object(BUG), "class_name"],
  ["a TLS reset in Bun 1.3", rest(coded("UNKNOWN_CERTIFICATE_VERIFICATION_ERROR"))],
  ["a plain-text response to a TLS handshake", rest(fetchFailed("ERR_SSL_WRONG_VERSION_NUMBER")), "Enable TLS"],
  ["a gateway without a route", rest(status(404)), "Check the URL"],
  ["a gateway's redirect", rest(status(307)), "Check the URL"],
  ["a limit on concurrent requests", rest(status(400, '{"error":"ERR max concurrent requests exceeded"}'))],
  ["a broken fetch", rest(BUG), "check its version"],
  ["a broken send function", redis(BUG), "passed to command()"],
  ["a client's TypeError", pg(new TypeError("bad value"))],
  ["a bad gateway in @libsql/client 0.17", pg(new TypeError("resp.body?.cancel is not a function")), "its version"],
  ["a cluster's redirections", nodeRedis({ masters: [], nodeClient() {}, sendCommand: respond(MOVED) }), "later"],
  ["redirections in a pipeline", ioredis({ call: respond(MOVED), nodes: () => [] }), "later"],
  ["a closing WebSocket", pg(new Error("WebSocket is not open: readyState 2 (CLOSING)"))],
  ["a pooler's unknown tenant", postgres("XX000", "Tenant or user not found"), "username"],
  ["a pooler's failed lookup", postgres("08P01", "bouncer config error"), "pooler's settings"],
  ["a new Turso database", pg(new Error("HTTP error! status: 404")), "Check the URL"],
  ["a blocked Turso database", turso("BLOCKED", "Operation was blocked"), "quotas"],
  ["SQLite's generic error", d1("no such function: x: SQLITE_ERROR"), "supported version"],
  ["a replica that looks corrupt", turso("SQLITE_CORRUPT"), "backup"],
];

/** Locks whose nth script (from 1) fails as it does on `broken` if `fails(nth)` is true. */
function failing(broken: Transport, fails: (nth: number) => boolean) {
  const { clock, store } = virtualLocks();
  let sent = 0;
  const transport: Transport = { set: store.set, eval: (...args) => (fails(++sent) ? broken : store).eval(...args) };
  return { clock, store, transport, locks: createLocks(transport, { clock, wait: "1h" }), sent: () => sent };
}

describe.each(TEMPORARY)("%s is temporary", (_, broken, advice = "") => {
  test("so a wait outlasts it", async () => {
    const { clock, locks } = failing(broken, (nth) => nth < 3);

    const lease = await clock.runUntilSettled(locks.acquire("x"));

    expect(lease.held).toBe(true);
  });

  test("but a single attempt reports it", async () => {
    const { clock, locks } = failing(broken, (nth) => nth < 6);

    const error = await clock.runUntilSettled(rejection(locks.tryAcquire("x")));
    await clock.advance("10s");

    expect(error).toMatchObject({ message: expect.stringContaining(advice) });
  });
});

test.each(PERMANENT)("%s is permanent, so a wait ends at its first request", async (_, broken, advice) => {
  const { clock, locks, sent } = failing(broken, (nth) => nth === 1);

  const error = await clock.runUntilSettled(rejection(locks.acquire("x")));
  await locks.close();

  expect(error).toMatchObject({ code: "BACKEND", message: expect.stringContaining(advice) });
  // The second request is the cleanup, because the first may have been executed.
  expect(sent()).toBe(2);
});

describe.each([
  ["a permanent error", SYNTAX],
  ["an unreadable result", database({ query: async () => "text" })],
])("on a quorum, %s", (_, broken) => {
  const brokenServer = (): Transport => failing(broken, () => true).transport;

  test("from a majority ends the wait", async () => {
    const { clock, store } = virtualLocks();
    const locks = createLocks(quorum([brokenServer(), brokenServer(), store], { maxTtl: 0 }), { clock, wait: "1m" });
    const elapsed = startStopwatch(clock);

    await clock.runUntilSettled(rejection(locks.acquire("x")));

    expect(elapsed()).toBeLessThan(1000);
  });

  test("from a minority does not end the wait", async () => {
    const { clock, store } = virtualLocks();
    const restarting = failing(postgres("57P03"), (nth) => nth < 3).transport;
    const locks = createLocks(quorum([brokenServer(), restarting, store], { maxTtl: 0 }), { clock, wait: "1m" });

    const lease = await clock.runUntilSettled(locks.acquire("x"));

    expect(lease.held).toBe(true);
  });
});

test("a renewal is retried after a permanent error", async () => {
  const { clock, locks, store } = failing(SYNTAX, (nth) => nth > 1 && nth < 4);
  const lease = await locks.acquire("x", { ttl: "6s", renew: true });

  await clock.advance("7s");
  expect(lease.held).toBe(true);

  await lease.release();
  expect(lockKeys(store)).toEqual([]);
});

test("a release is retried after a permanent error", async () => {
  const { clock, locks } = failing(SYNTAX, (nth) => nth === 2);
  const lease = await locks.acquire("x");

  const released = await clock.runUntilSettled(lease.release());

  expect(released).toBe(true);
});

test("a query is not retried after a permanent error", async () => {
  const { clock, locks, sent } = failing(SYNTAX, () => true);

  await clock.runUntilSettled(rejection(locks.query("x")));

  expect(sent()).toBe(1);
});

test("a last retry that runs out of time does not hide the earlier error", async () => {
  const { clock, locks, network } = virtualLocks();
  network.treat = ({ nth }) => (nth === 1 ? { refuses: new Error("READONLY replica") } : BLACK_HOLE);

  const error = await clock.runUntilSettled(rejection(locks.query("x")));

  expect(error).toMatchObject({ message: expect.stringContaining("READONLY") });
});
