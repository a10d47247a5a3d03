// The errors are those that each client throws. test/adapters/connection-faults has the real clients.
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { database } from "../../../adapters/database.ts";
import { isDroppedConnection } from "../../../adapters/support/dropped-connection.ts";
import { Resender } from "../../../adapters/support/resend.ts";
import type { Transport } from "../../../src/index.ts";
import { SCRIPTS } from "../../../src/protocol/all.ts";
import { RECORD_PREFIX } from "../../../src/protocol/keys.ts";
import { withOwnFakeTimers } from "../../support/own-timers.ts";

const errorWith = (message: string, more?: object) => Object.assign(new Error(message), more);
const RESET = errorWith("read ECONNRESET", { code: "ECONNRESET" });
const TOKEN = "t".repeat(23);

const createResender = (connections?: number) => new Resender({ connections, shouldResend: isDroppedConnection });

/** Counts how often a command is sent if it keeps failing. */
async function sendsOf(error: unknown, resender = createResender(), meanwhile = async () => {}): Promise<number> {
  const command = vi.fn(() => meanwhile().then(() => Promise.reject(error)));
  await expect(resender.send(command)).rejects.toBe(error);
  return command.mock.calls.length;
}

test.each([
  [
    "fetch in Node.js",
    errorWith("fetch failed", { cause: errorWith("other side closed", { code: "UND_ERR_SOCKET" }) }),
  ],
  ["any standard fetch", new TypeError("a network error in unknown words")],
  [
    "Neon over any standard fetch",
    errorWith("Error connecting to database", { sourceError: new TypeError("unknown") }),
  ],
  ["workerd", errorWith("Network connection lost.")],
  ["D1", errorWith("D1_ERROR: Network connection lost.", { cause: errorWith("Network connection lost.") })],
  ["Neon", errorWith("Error connecting to database", { sourceError: errorWith("fetch failed", { cause: RESET }) })],
  ["PostgreSQL", errorWith("terminating connection due to idle-session timeout", { code: "57P05" })],
  ["PgBouncer", errorWith("client_idle_timeout", { code: "08P01" })],
  ["Bun.SQL", errorWith("terminating connection", { code: "ERR_POSTGRES_SERVER_ERROR", errno: "57P01" })],
  ["MongoDB", errorWith("connection 3 to 127.0.0.1:27017 closed")],
  ["MongoDB's step-down during a write", errorWith("stepped down", { name: "MongoWriteConcernError", code: 189 })],
  ["MySQL's shutdown", errorWith("Server shutdown in progress", { code: "ER_SERVER_SHUTDOWN" })],
  ["D1's deployment", errorWith("D1_ERROR: D1 DB reset because its code was updated.")],
  ["D1's restart", errorWith("D1_ERROR: Internal error while starting up D1 DB storage caused object to be reset.")],
  ["D1's move", errorWith("D1_ERROR: Cannot resolve D1 DB due to transient issue on remote node.")],
  ["D1's read replica", errorWith("D1_ERROR: Replica disconnected from primary.")],
])("a dropped connection or a restart is resent: %s", async (_, error) => {
  expect(await sendsOf(error)).toBe(4);
});

test.each([
  ["a refused connection", errorWith("connect ECONNREFUSED", { code: "ECONNREFUSED" })],
  ["an expired certificate", new TypeError("fetch failed", { cause: errorWith("", { code: "CERT_HAS_EXPIRED" }) })],
  ["a programming error", new TypeError("client.query is not a function")],
  ["another MongoDB error", errorWith("bad value", { name: "MongoServerError", code: 2 })],
  ["a query timeout", errorWith("Query read timeout")],
  [
    "a connection timeout",
    errorWith("Connection terminated due to connection timeout", {
      cause: errorWith("Connection terminated unexpectedly"),
    }),
  ],
  ["a socket timeout", errorWith("connection 3 to 127.0.0.1:27017 timed out")],
  ["a write concern timeout", errorWith("waiting for replication", { name: "MongoWriteConcernError", code: 64 })],
  ["another client's error with MongoDB's code", errorWith("operation was interrupted", { code: 11602 })],
  ["an overloaded D1", errorWith("D1_ERROR: D1 DB is overloaded. Too many requests queued.")],
  ["another error about a replica", errorWith("D1_ERROR: Replica is read-only.")],
  ["a slow D1", errorWith("D1_ERROR: D1 DB storage operation exceeded timeout which caused object to be reset.")],
  ["a server's error that quotes a drop", errorWith("HTTP 503: read ECONNRESET")],
  ["a value that is not an error", undefined],
])("%s is not resent", async (_, error) => {
  expect(await sendsOf(error)).toBe(1);
});

test("a command tries each connection once, even while others succeed", async () => {
  const resender = createResender(10);

  expect(await sendsOf(RESET, resender, () => resender.send(async () => {}))).toBe(11);
});

test("concurrent calls each get past two dead connections", async () => {
  const resender = createResender();
  let deadConnections = 24;
  const command = async () => {
    await undefined;
    if (deadConnections-- > 0) throw RESET;
    return "OK";
  };
  const crowd = (send: () => Promise<string>) => Promise.all(Array.from({ length: 12 }, () => resender.send(send)));

  await crowd(async () => "OK");

  expect(await crowd(command)).toEqual(Array(12).fill("OK"));
});

test("a new call helps a crowd past the dead connections of other traffic", () =>
  withOwnFakeTimers(async () => {
    const resender = createResender();
    let deadConnections = 55;
    const command = async () => {
      const isDead = deadConnections-- > 0;
      await new Promise((resolve) => setTimeout(resolve, 100));
      if (isDead) throw RESET;
      return "OK";
    };
    const call = () => resender.send(command).catch(() => "failed");

    const calls = Array.from({ length: 20 }, call);
    await vi.advanceTimersByTimeAsync(150);
    calls.push(call());

    await vi.runAllTimersAsync();
    expect(await Promise.all(calls)).toEqual(Array(21).fill("OK"));
  }));

test("a crowd whose connections all drop does not multiply its requests", async () => {
  const resender = createResender();

  const sends = await Promise.all(Array.from({ length: 500 }, () => sendsOf(RESET, resender)));

  expect(sends.reduce((sum, each) => sum + each)).toBeLessThan(1040);
});

test("a crowd whose connections all drop leaves no resends for the next command", async () => {
  const resender = createResender();

  await Promise.all(Array.from({ length: 500 }, () => sendsOf(RESET, resender)));

  expect(await sendsOf(RESET, resender)).toBe(1);
});

test("steady traffic whose connections all drop uses up the resends", () =>
  withOwnFakeTimers(async () => {
    const resender = createResender();
    const roundTrip = () => new Promise<void>((resolve) => setTimeout(resolve, 100));

    const sends: Promise<number>[] = [];
    for (let command = 0; command < 100; command++) {
      sends.push(sendsOf(RESET, resender, roundTrip));
      await vi.advanceTimersByTimeAsync(10);
    }
    await vi.runAllTimersAsync();

    // Each command has three resends of its own, and all of them together may restore 64.
    expect((await Promise.all(sends)).reduce((sum, each) => sum + each)).toBeLessThanOrEqual(100 * 4 + 64);
  }));

test("a command is not resent once its caller has given up", async () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());

  expect(await sendsOf(RESET, createResender(), async () => void vi.advanceTimersByTime(3000))).toBe(2);
});

describe.each<[string, (transport: Transport, timeout: number) => Promise<unknown>]>([
  ["an acquire", (transport, timeout) => transport.set("job", TOKEN, { nx: true, px: 60_000 }, timeout)],
  [
    "a release",
    (transport, timeout) => transport.eval(SCRIPTS.release, ["job", `${RECORD_PREFIX}job`], [TOKEN, "0", ""], timeout),
  ],
])("a database resends %s", (_, send) => {
  test.each([
    { timeout: 200, sends: 2 },
    { timeout: 5000, sends: 2 },
    { timeout: 30_000, sends: 4 },
  ])("for its timeout of $timeout ms, and for at least 5 s", async ({ timeout, sends }) => {
    vi.useFakeTimers({ toFake: ["performance"] });
    onTestFinished(() => void vi.useRealTimers());
    // At 0, the time that is left would equal the deadline.
    vi.advanceTimersByTime(60_000);
    const query = vi.fn(async () => {
      vi.advanceTimersByTime(3000);
      throw RESET;
    });

    await expect(send(database({ query }), timeout)).rejects.toThrow(RESET.message);

    expect(query).toHaveBeenCalledTimes(sends);
  });
});
