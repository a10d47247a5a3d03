// A guarded transaction blocks its lock, so it must be ended once its client stalls, and only then.
import { finished } from "node:stream/promises";
import { setTimeout as sleep } from "node:timers/promises";
import { Client } from "pg";
import { from as copyFrom } from "pg-copy-streams";
import { afterAll, beforeEach, describe, expect, onTestFinished, test } from "vitest";
import type { Lease } from "../../../../../src/index.ts";
import { read } from "../../../../support/docs/markdown.ts";
import { failsWith } from "../../../../support/outcome.ts";
import { startPostgres } from "../../../../support/servers/postgres.ts";
import { until } from "../../../../support/until.ts";
import { guardFixture } from "./support/guard-fixture.ts";
import { codeOf, useSteps } from "./support/steps.ts";

const server = await startPostgres();
const fixture = guardFixture(server.url);
const { pool, store, locks, expire, close } = fixture;
afterAll(() => close().finally(server.stop));

let name = "";
beforeEach(() => {
  name = crypto.randomUUID();
});
const { begin, guarded, someWaitFor, locksOver, expired, nobodyGetsIt } = useSteps(fixture, () => name);

describe("the idle timeout", () => {
  test("is the TTL, applies to this transaction only, and never exceeds the user's setting", async () => {
    const lease = await locks.acquire(name);
    const tx = await begin();
    const setting = "idle_in_transaction_session_timeout";
    const limit = async () => (await tx.query(`SHOW ${setting}`)).rows[0][setting];
    for (const [own, expected] of [
      ["1d", "5min"],
      ["2min", "2min"],
      ["90001ms", "90001ms"],
      ["0", "5min"],
    ]) {
      await tx.query(`SET ${setting} = '${own}'; ${store.guard(lease)}`);
      expect(await limit()).toBe(expected);
      await tx.query("COMMIT AND CHAIN");
      expect(await limit()).toBe(own);
    }
  });

  test("is at most a day, even for a TTL that exceeds PostgreSQL's integer", async () => {
    const lease = await locks.acquire(name, { ttl: "30d" });
    const tx = await begin();

    await tx.query(store.guard(lease));

    const { rows } = await tx.query("SELECT current_setting('idle_in_transaction_session_timeout') AS timeout");
    expect(rows).toEqual([{ timeout: "1d" }]);
  });

  test("the documented pg_locks query finds the guarded transaction", async () => {
    await guarded(await locks.acquire(name));
    const [text = ""] = /SELECT pid[^`]+/.exec(read("docs/operate/runbook.md")) ?? [];
    expect((await pool.query(text)).rowCount).toBe(1);
  });

  test.each(["stalls", "dies during a statement"])("frees the lock of a client that %s", async (fate) => {
    const lease = locks.restore({ ...(await expired()).handOver(), ttl: 100 });
    const client = new Client(server.url).on("error", () => {});
    await client.connect();
    const opening = `BEGIN; ${store.guard(lease)}`;
    if (fate === "stalls") await client.query(opening);
    else {
      client.query(`${opening}; SELECT pg_sleep(600)`).catch(() => {});
      await someWaitFor("PgSleep");
      client.connection.stream.destroy();
    }
    await locks.acquire(name);
    await expect(client.query("COMMIT")).rejects.toThrow();
    await client.end();
  });
});

describe.each([
  ["between statements", "SELECT"],
  ["after an error in a savepoint", "SAVEPOINT a; SELECT 1 / 0"],
])("a client that has disabled the idle timeout, as pg_dump's output does, and stalls %s", (_, last) => {
  async function stall(lease: Lease, ttl: number): Promise<Client> {
    const client = new Client(server.url).on("error", () => {});
    await client.connect();
    onTestFinished(() => client.end());
    const guard = store.guard(locks.restore({ ...lease.handOver(), ttl }));
    await codeOf(client.query(`BEGIN; ${guard}; SET idle_in_transaction_session_timeout = 0; ${last}`));
    return client;
  }

  test("is terminated by a waiter after its TTL", async () => {
    const client = await stall(await expired(), 100);
    await locks.acquire(name, { wait: "10s" });
    await expect(client.query("ROLLBACK")).rejects.toThrow();
  });

  test("is left alone until it has been idle for its TTL", async () => {
    const client = await stall(await expired(), 300_000);
    await nobodyGetsIt();
    expect(await codeOf(client.query("ROLLBACK"))).toBe("passed");
  });
});

/** Detecting a stalled transaction can take two checks. The TTL in these tests is 100 ms. */
async function twiceATtlApart(attempt: () => Promise<unknown>): Promise<void> {
  await attempt();
  await sleep(150);
  await attempt();
}

// PostgreSQL's idle timeout does not apply during a statement.
describe.each([
  ["before it has read a large result", "ClientWrite"],
  ["before it sends the values, which postgres.js does in a second message", "ClientRead"],
])("a client that stalls %s", (_, event) => {
  /** Resolves to a function that checks whether the transaction is still open. */
  async function freeze(lease: Lease, ttl: number): Promise<() => Promise<boolean>> {
    const client = new Client(server.url).on("error", () => {});
    await client.connect();
    const { connection } = client;
    onTestFinished(() => void connection.stream.destroy());
    const { pid } = (await client.query("SELECT pg_backend_pid() AS pid")).rows[0];
    const guard = store.guard(locks.restore({ ...lease.handOver(), ttl }));
    await client.query(`BEGIN; ${guard}; SET LOCAL idle_in_transaction_session_timeout = 0`);
    connection.stream.pause();
    if (event === "ClientWrite") connection.query("SELECT repeat('x', 100000) FROM generate_series(1, 10000)");
    else connection.parse({ name: "", text: "SELECT $1::int", types: [] }, false);
    const waiting = "SELECT FROM pg_stat_activity WHERE pid = $1 AND state = 'active' AND wait_event = $2";
    const isOpen = async () => !!(await pool.query(waiting, [pid, event])).rowCount;
    await expect.poll(isOpen, { message: "the statement did not wait for its client" }).toBe(true);
    await sleep(100);
    return isOpen;
  }

  test("is terminated after its TTL by the next caller of the same lock, but not of another lock", async () => {
    const elsewhere = await freeze(await locks.acquire(`${name}+`), 100);
    await expire(`${name}+`);
    const isOpen = await freeze(await expired(), 100);
    await locks.acquire(name, { wait: "20s" });
    expect([await isOpen(), await elsewhere()]).toEqual([false, true]);
  });

  test("is left alone until its statement is as old as its TTL", async () => {
    const isOpen = await freeze(await expired(), 300_000);
    await nobodyGetsIt();
    expect(await isOpen()).toBe(true);
  });

  test("is left alone while its lease is valid", async () => {
    const isOpen = await freeze(await locks.acquire(name), 100);
    await twiceATtlApart(() => failsWith("BACKEND", locks.acquire(name, { steal: true, maxAttempts: 1, wait: 0 })));
    expect(await isOpen()).toBe(true);
  });
});

describe("a COPY that outlasts its lease", () => {
  async function startCopy() {
    const lease = locks.restore({ ...(await expired()).handOver(), ttl: 100 });
    const client = new Client(server.url).on("error", () => {});
    await client.connect();
    onTestFinished(() => client.end());
    await client.query(`BEGIN; ${store.guard(lease)}; SET LOCAL idle_in_transaction_session_timeout = 0`);
    await client.query("CREATE TEMP TABLE imported (n int)");
    const stream = client.query(copyFrom("COPY imported FROM STDIN"));
    const ended = codeOf(finished(stream));
    let bytes = 0;
    async function sendRow(): Promise<void> {
      stream.write("1\n");
      bytes += 2;
      const text = "SELECT FROM pg_stat_progress_copy WHERE bytes_processed = $1";
      await expect
        .poll(async () => (await pool.query(text, [bytes])).rowCount, { message: "the row did not arrive" })
        .toBeTruthy();
    }
    return { stream, ended, sendRow };
  }

  test("is left alone while it makes progress", async () => {
    const { stream, ended, sendRow } = await startCopy();
    for (let round = 0; round < 3; round++) {
      await sleep(150);
      await sendRow();
      expect(await locks.tryAcquire(name)).toBeNull();
    }
    stream.end();
    expect(await ended).toBe("passed");
  });

  test("is terminated once it stalls, even if every caller is a new process that tries once", async () => {
    const { ended, sendRow } = await startCopy();
    await sendRow();
    const tryOnce = () => locksOver((text, values) => pool.query(text, values)).tryAcquire(name);
    await until(async () => !!(await tryOnce()), "the lock stayed blocked");
    expect(await ended).toBe("57P01");
  });
});

test("a statement that runs for longer than the TTL is left alone", async () => {
  const lease = locks.restore({ ...(await expired()).handOver(), ttl: 100 });
  const other = await begin();
  await other.query("SELECT pg_advisory_xact_lock(1)");
  const call = codeOf(pool.query(`${store.guard(lease)}; SELECT pg_advisory_xact_lock(1)`));
  await someWaitFor("advisory");
  await twiceATtlApart(nobodyGetsIt);
  await other.query("COMMIT");
  expect(await call).toBe("passed");
});
