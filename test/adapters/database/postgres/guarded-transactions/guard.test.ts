import { afterAll, beforeEach, describe, expect, test } from "vitest";
import { database } from "../../../../../adapters/database.ts";
import { createLocks, type Lease, type SharedLease, type Wakeups } from "../../../../../src/index.ts";
import { instrument } from "../../../../../src/otel.ts";
import { quorum } from "../../../../../src/quorum.ts";
import { read } from "../../../../support/docs/markdown.ts";
import { failsWith } from "../../../../support/outcome.ts";
import { startPostgres } from "../../../../support/servers/postgres.ts";
import { until } from "../../../../support/until.ts";
import { guardFixture, LEVELS, type Level } from "./support/guard-fixture.ts";
import { staleHolders } from "./support/stale-holders.ts";
import { codeOf, TAKERS, useSteps } from "./support/steps.ts";

const server = await startPostgres();
const fixture = guardFixture(server.url);
const { pool, store, locks, expire, close } = fixture;
afterAll(() => close().finally(server.stop));

let name = "";
beforeEach(() => {
  name = crypto.randomUUID();
});
const { begin, guarded, someWaitFor, locksOver, expired, nobodyGetsIt } = useSteps(fixture, () => name);

async function verdict(lease: SharedLease, level?: Level): Promise<string> {
  const tx = await begin(level);
  return codeOf(tx.query(store.guard(lease))).finally(() => tx.query("ROLLBACK"));
}

const oneQueues = () =>
  expect.poll(async () => (await locks.query(name)).waiting, { message: "no caller queued" }).toBe(1);
const deleteRow = () => pool.query("DELETE FROM holdfast.locks WHERE key = 'lock:' || $1", [name]);

describe.each(LEVELS)("%s", (level) => {
  const stale = level === "read committed" ? "HF001" : "40001";

  test("a stale holder passes the guard until another caller has acquired the lock", async () => {
    for (const options of TAKERS) {
      const lease = await expired();
      expect(await verdict(lease, level)).toBe("passed");
      await locks.request(name, options, () => {});
      expect(await verdict(lease, level)).toBe("HF001");
    }
  });

  test("rejects a snapshot that is older than a grant", async () => {
    const lease = await expired();
    const tx = await begin(level);
    await tx.query("SELECT");
    await locks.acquire(name);
    expect(await codeOf(tx.query(store.guard(lease)))).toBe(stale);
  });

  test("rejects a snapshot that is older than the lock's recreated row", async () => {
    const lease = await locks.acquire(name);
    const tx = await begin(level);
    await tx.query("SELECT");
    await deleteRow();
    await locks.acquire(name);
    expect(await codeOf(tx.query(store.guard(lease)))).toBe(stale);
  });

  test("the guard waits for a grant that is being committed, then rejects", async () => {
    const lease = await expired();
    const granting = await begin();
    await locksOver((text, values) => granting.query(text, values))
      .acquire(name)
      .then((next) => next.handOver());
    const call = codeOf(store.transaction(pool, lease, () => {}, { isolation: level }));
    await someWaitFor("advisory");
    await granting.query("COMMIT");
    expect(await call).toBe("LOST");
  });

  test("a grant that read the row before the guard is not written", async () => {
    const lease = await expired();
    let statements = 0;
    const slow = locksOver(async (text, values) => {
      const result = await pool.query(text, values);
      if (++statements === 1) await guarded(lease, level);
      return result;
    });
    expect(await slow.tryAcquire(name)).toBeNull();
  });

  test("renewals continue, and the lock stays held past its TTL until the commit", async () => {
    const lease = await locks.acquire(name);
    const tx = await guarded(lease, level);
    await lease.extend("10m");
    expect((await locks.query(name)).remaining).toBeGreaterThan(300_000);
    await expire(name);
    await nobodyGetsIt();
    expect((await tx.query("COMMIT")).command).toBe("COMMIT");
    expect(await locks.tryAcquire(name)).not.toBeNull();
  });

  test("stale holders cause no lost updates", async () => {
    const counts = await staleHolders(server.url, level, true, ({ late, refused }) => late > 0 && refused > 0);
    expect(counts).toMatchObject({ lost: 0, conflicts: 0 });
  });
});

test("transaction restarts if a renewal invalidates its snapshot, and runs the callback once", async () => {
  const lease = await locks.acquire(name);
  const renewing = await begin();
  await renewing.query("UPDATE holdfast.locks SET version = version + 1 WHERE key = 'lock:' || $1", [name]);
  let calls = 0;
  const call = store.transaction(pool, lease, () => ++calls, { isolation: "repeatable read" });
  await someWaitFor("transactionid");
  await renewing.query("COMMIT");
  expect(await call).toBe(1);
});

test("the guard fails outside a transaction", async () => {
  const text = store.guard(await locks.acquire(name));
  expect(await codeOf(pool.query(text))).toBe("HF002");
  expect(await codeOf(pool.query({ name, text }))).toBe("HF002");
  // Statements in one query string run as one transaction.
  expect(await codeOf(pool.query(`${text}; SELECT`))).toBe("passed");
});

test("the guard fails if a client has removed the SQL comment that carries the lease", async () => {
  const text = store.guard(await locks.acquire(name));
  const withoutComment = text.replace(/; \/\*.*$/, "");

  expect(await codeOf(pool.query(`${withoutComment}; SELECT`))).toBe("HF004");
});

test("a query with several guards fails if any of their leases is stale", async () => {
  const [current, stale] = [await locks.acquire(`${name}+`), await expired()];
  await locks.request(name, () => {});
  const run = (text: string) => codeOf(pool.query(`${text}; SELECT`));

  expect(await run(`${store.guard(current)}; ${store.guard(current)}`)).toBe("passed");
  expect(await run(`${store.guard(current)}; ${store.guard(stale)}`)).toBe("HF001");
  // A tracer's comments change nothing.
  expect(await run(`/*a='b'*/ ${store.guard(current)} /*c='d'*/`)).toBe("passed");
  expect(await run(`/*a='b'*/ ${store.guard(stale)} /*c='d'*/`)).toBe("HF001");
});

test("after a migration tool has dropped the table, the errors say so", async () => {
  const dropped = database(pool, { table: "dropped.locks", wakeups: false });
  await using own = createLocks(dropped, { ttl: "5m", commandTimeout: "30s" });
  const lease = await own.acquire(name);
  await pool.query("DROP SCHEMA dropped CASCADE");
  await expect(dropped.transaction(pool, lease, () => {})).rejects.toThrow(/dropped the table/);
  await pool.query(dropped.schema);
  await expect(dropped.transaction(pool, lease, () => {})).rejects.toThrow(/table was dropped/);
  await expect(lease.extend()).rejects.toThrow(/dropped lock table/);
});

test.each(["app.lease", "app.keys"])("the lock table can be %s, like a variable of the guard", async (table) => {
  const named = database(pool, { table, wakeups: false });
  await using own = createLocks(named, { ttl: "5m", commandTimeout: "30s" });
  const stale = await own.acquire(name);
  const current = await own.acquire(name, { steal: true });

  for (const isolation of LEVELS) {
    expect(await named.transaction(pool, current, () => "ran", { isolation })).toBe("ran");
    await expect(named.transaction(pool, stale, () => {}, { isolation })).rejects.toThrow(/another caller/);
  }
});

test("the lock table can have the name of any alias in the statements", async () => {
  const source = ["dialect", "fast-path"].map((file) => read(`adapters/database/postgres/${file}.ts`)).join();
  const aliases = new Set(source.match(/(?<=\) AS )[a-z_]+|[a-z_]+(?= AS \()/g)).add("stored").add("excluded");
  expect(aliases).toContain("clock");

  for (const alias of aliases) {
    const named = database(pool, { table: `aliases.${alias}`, wakeups: false });
    await using own = createLocks(named, { ttl: "5m", commandTimeout: "30s" });
    await own.request(name, { limit: 2 }, () => own.query(name));

    const lease = await own.acquire(name);
    await lease.extend("10m");
    expect(await lease.release(), alias).toBe(true);
  }
});

test("the schema can run again in a guarded migration, without blocking renewals", async () => {
  const lease = await locks.acquire(name);
  await store.transaction(pool, lease, (tx) => tx.query(store.schema).then(() => lease.extend("10m")));
  expect((await pool.query("SELECT FROM pg_indexes WHERE schemaname = 'holdfast'")).rowCount).toBe(2);
});

test("the schema can be split at semicolons for a client that runs one statement at a time", async () => {
  const statements = database(pool, { table: "split.locks" }).schema.split(";");
  for (const statement of [...statements, ...statements]) await pool.query(statement);
  expect((await pool.query("SELECT FROM pg_indexes WHERE schemaname = 'split'")).rowCount).toBe(2);
});

test("a rejected holder blocks no one, even before its rollback", async () => {
  const lease = await expired();
  await locks.request(name, () => {});
  const tx = await begin();
  expect(await codeOf(tx.query(store.guard(lease)))).toBe("HF001");

  // PostgreSQL sends the error before it frees the locks, but reads the next statement only after it has freed them.
  expect(await codeOf(tx.query("SELECT")), "the transaction is aborted, but still open").toBe("25P02");
  expect(await locks.tryAcquire(name)).not.toBeNull();
});

describe("during a guarded transaction", () => {
  test.each(["steal", "forceRelease"])("%s takes effect only after the commit", async (way) => {
    const lease = await locks.acquire(name);
    const tx = await guarded(lease);
    let refusals = 0;
    let whileOpen: boolean | undefined;
    const other = locksOver(async (text, values) => {
      const result = await pool.query(text, values);
      // A step gives up after its second refusal, so the third comes from the caller's retry.
      if (result.rows[0]?.outcome === "guarded" && ++refusals === 3) {
        whileOpen = await lease.verify();
        await tx.query("COMMIT");
      }
      return result;
    });
    await (way === "steal" ? other.acquire(name, { steal: true, wait: "1m" }) : other.forceRelease(name));
    expect(whileOpen).toBe(true);
    expect(await verdict(lease)).toBe("HF001");
  });

  test.each([
    ["forceRelease", () => locks.forceRelease(name)],
    ["steal", () => locks.acquire(name, { steal: true })],
    ["a caller after the lease has expired", () => expire(name).then(() => locks.acquire(name))],
  ])("%s needs only the open transactions to end, because no new one passes", async (_, takeOver) => {
    const lease = await locks.acquire(name);
    const tx = await guarded(lease);
    const taken = takeOver();
    const passes = () => store.transaction(pool, lease, () => true).catch(() => false);
    await until(async () => !(await passes()), "new transactions were not refused");
    expect((await tx.query("COMMIT")).command).toBe("COMMIT");
    expect(await taken).toBeTruthy();
  });

  test("one failed attempt on an expired lock stops the stale holder's new transactions", async () => {
    const lease = await expired();
    await guarded(lease);
    expect(await verdict(lease)).toBe("passed");
    expect(await locks.tryAcquire(name)).toBeNull();
    expect(await verdict(lease)).toBe("HF001");
  });

  test("forceRelease waits for a transaction that outlasts commandTimeout", async () => {
    const lease = await locks.acquire(name);
    const tx = await guarded(lease);
    const forced = locks.withOptions({ commandTimeout: "2s" }).forceRelease(name);
    await tx.query("SELECT pg_sleep(2.5); COMMIT");
    expect(await forced).toBe(true);
  });

  test("close ends a waiting forceRelease, whose claim still stops new transactions", async () => {
    const lease = await locks.acquire(name);
    await guarded(lease);
    const other = createLocks(store);
    const forced = failsWith("CLOSED", other.forceRelease(name));
    await until(async () => (await verdict(lease)) === "HF001", "new transactions were not refused");
    await other.close();
    await forced;
    await lease.extend("10m");
    expect(await verdict(lease)).toBe("HF001");
  });

  test("callers that merely wait do not disturb a holder whose lease is valid", async () => {
    const lease = await locks.acquire(name);
    await guarded(lease);
    await nobodyGetsIt();
    expect(await verdict(lease)).toBe("passed");
  });

  test.each([
    ["a release", (lease: Lease) => lease.release()],
    ["a deleted row", deleteRow],
  ])("%s does not let another caller acquire the lock", async (_, free) => {
    const lease = await locks.acquire(name);
    const tx = await guarded(lease);
    await free(lease);
    await nobodyGetsIt();
    await tx.query("ROLLBACK");
    expect((await locks.acquire(name)).fence).toBeGreaterThan(lease.fence);
  });

  test.each(["exclusive", "shared"] as const)(
    "the first waiter acquires a released %s lock after the commit",
    async (mode) => {
      const lease = await locks.acquire(name, { mode, fair: true });
      const tx = await guarded(lease);
      const waiter = locks.acquire(name, { fair: true });
      await oneQueues();
      expect(await lease.release()).toBe(true);
      await nobodyGetsIt();
      expect(await locks.query(name)).toMatchObject({ held: false, waiting: 1 });
      // Overlapping transactions would otherwise keep the waiter out.
      expect(await verdict(lease)).toBe("HF001");
      await tx.query("COMMIT");
      expect(await verdict(await waiter)).toBe("passed");
      expect(await verdict(lease)).toBe("HF001");
    },
  );

  test.each([
    ["exclusive", "exclusive", "another"],
    ["exclusive", "exclusive", "the same"],
    ["exclusive", "shared", "another"],
    ["shared", "exclusive", "another"],
  ] as const)(
    "a release notifies the first waiter: %s holder, %s waiter in %s process",
    async (held, wanted, where) => {
      const received: string[] = [];
      let isListening = false;
      const listen: Wakeups["listen"] = (channel, onMessage) =>
        (store.wakeups as Wakeups)
          .listen(channel, (text) => received.push(text) && onMessage(text))
          .finally(() => {
            isListening = true;
          });
      await using waiters = createLocks({ ...store, wakeups: { listen } }, { ttl: "5m", wait: "1m" });
      const lease = await (where === "another" ? locks : waiters).acquire(name, { mode: held });
      const tx = await guarded(lease);
      const waiter = waiters.acquire(name, { mode: wanted });
      await expect.poll(() => isListening, { message: "the waiter did not listen" }).toBe(true);
      await lease.release();
      await expect
        .poll(() => received.length, { message: "the waiter was not notified", timeout: 10_000 })
        .toBeGreaterThan(0);
      await nobodyGetsIt();
      await tx.query("COMMIT");
      expect(await verdict(await waiter)).toBe("passed");
    },
  );

  test("forceRelease leaves the transactions of an expired lease alone", async () => {
    const lease = await expired();
    await guarded(lease);
    expect(await locks.forceRelease(name)).toBe(false);
    expect(await verdict(lease)).toBe("passed");
  });

  test("readers join a shared lock, and a writer waits for the last transaction", async () => {
    const first = await guarded(await locks.acquire(name, { mode: "shared" }));
    const reader = await locks.acquire(name, { mode: "shared" });
    const second = await guarded(reader);
    await expire(name);
    await first.query("COMMIT");
    await nobodyGetsIt();
    await second.query("COMMIT");
    await locks.acquire(name);
    expect(await verdict(reader)).toBe("HF001");
  });

  test("the same name in another table is free, and its lease does not pass this table's guard", async () => {
    await guarded(await locks.acquire(name));
    const staging = locksOver((text, values) => pool.query(text, values), "staging.locks");
    expect(await verdict(await staging.acquire(name, { wait: 0 }))).toBe("HF001");
  });
});

describe("leases", () => {
  test.each(["exclusive", "shared"] as const)(
    "a waiter passes the guard with the %s lock that a release handed over",
    async (mode) => {
      const lease = await locks.acquire(name, { fair: true });
      const waiter = locks.acquire(name, { mode, fair: true });
      await oneQueues();
      await lease.release();
      expect(await verdict(lease)).toBe("HF001");
      const next = await waiter;
      await guarded(next);
      await next.extend();
      expect(await verdict(next)).toBe("passed");
    },
  );

  test("every key of a multi-key lock is guarded", async () => {
    for (const taken of ["a", "bb"]) {
      const lease = await locks.acquire([`${name}bb`, `${name}a`]);
      const tx = await guarded(lease);
      await lease.release();
      expect(await locks.tryAcquire(name + taken)).toBeNull();
      await tx.query("COMMIT");
      await locks.request(name + taken, () => {});
      const { message } = await failsWith(
        "LOST",
        store.transaction(pool, lease, () => {}),
      );
      expect(message).toContain(name + taken);
    }
  });

  test.each(["'\"\\", "$holdfast$ $1 ? :a", "\0", "%00", "é🔒\n", "x".repeat(1024)])("unusual name %#", async (odd) => {
    const lease = await locks.acquire(odd);
    const tx = await guarded(lease);
    await lease.release();
    expect(await locks.tryAcquire(odd)).toBeNull();
    await tx.query("COMMIT");
    await locks.acquire(odd);
    await expect(guarded(lease)).rejects.toThrow(`Lost lock ${JSON.stringify(odd)} in holdfast.locks`);
  });

  test("restored leases, traced leases and leases with another prefix pass the guard", async () => {
    const traced = instrument().traced(locks);
    expect(await traced.request(name, (lease) => verdict(lease))).toBe("passed");
    const lease = await traced.acquire(name);
    expect(await verdict(lease)).toBe("passed");
    const restored = locks.restore(lease.handOver());
    expect(await verdict(restored)).toBe("passed");
    await locks.forceRelease(name);
    expect(await verdict(restored)).toBe("HF001");
    await using bare = createLocks(store, { prefix: "" });
    expect(await bare.request(name, (each) => verdict(each))).toBe("passed");
  });

  test("a lease that cannot be guarded is rejected", async () => {
    await locks.request(name, { fence: false }, (lease) =>
      expect(() => store.guard(lease)).toThrow(/no fencing token/),
    );
    for (const options of [{ limit: 2 }, { limit: 1, weight: 1 }])
      await locks.request(name, options, (lease) => expect(() => store.guard(lease)).toThrow(/limit/));
    expect(() => store.guard(null as never)).toThrow(/"lease" must be .* got null/);
    const serialized = (await locks.acquire(name)).handOver();
    expect(() => store.guard(serialized as never)).toThrow(/restore/);
  });

  test("a quorum lease is rejected, because the other stores can grant the lock without this one", async () => {
    const others = ["second.locks", "third.locks"].map((table) => database(pool, { table, wakeups: false }));
    await using many = createLocks(quorum([store, ...others], { timeout: "30s" }), { ttl: "5m", wait: "1m" });
    await many.request(name, (lease) => expect(() => store.guard(lease)).toThrow(/quorum.*this database alone/));
  });
});
