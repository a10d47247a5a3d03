import type { Transport } from "../index.ts";
import { equal, ok, rejects } from "./assert.ts";
import type { Scenario } from "./fixture.ts";
import { startStopwatch, until } from "./time.ts";

const setIfAbsent = (transport: Transport, key: string, px: number, value = "somebody") =>
  transport.set(key, value, { nx: true, px });

/** Tests the transport's methods in isolation. A failure here usually explains failures in the other groups. */
export function testTransport(scenario: Scenario): void {
  scenario(
    'set returns "OK" for a new key and null for an existing one',
    async ({ transport, otherTransport, prefix, locks }) => {
      equal(await setIfAbsent(transport, `${prefix}a`, 20_000), "OK", "set() of a new key");
      equal(await setIfAbsent(transport, `${prefix}a`, 20_000, "another"), null, "set() of an existing key");
      equal(
        await setIfAbsent(otherTransport, `${prefix}a`, 20_000),
        null,
        "set() of an existing key by a second client",
      );

      const rivals = [transport, otherTransport, transport, otherTransport];
      const sets = rivals.map((rival, index) => setIfAbsent(rival, `${prefix}b`, 20_000, `rival-${index}`));
      const replies = await Promise.all(sets);
      equal(replies.filter((reply) => reply === "OK").length, 1, "how many concurrent set() calls created one key");
      for (const name of ["a", "b"]) await locks.forceRelease(name);
    },
  );

  scenario("set uses px as the TTL in milliseconds", async ({ transport, prefix, locks }) => {
    const elapsed = startStopwatch();
    await setIfAbsent(transport, `${prefix}a`, 5499);
    const { remaining } = await locks.query("a");
    await locks.forceRelease("a");
    // Rounding up to whole seconds is safe, but rounding down lets the key expire before its lease.
    ok(remaining <= 6000, `a key that was set with px: 5499 has ${remaining} ms left`);
    ok(remaining >= 5499 - elapsed() - 200, `a key that was set with px: 5499 has only ${remaining} ms left`);
  });

  scenario("a key expires after px milliseconds", async ({ transport, prefix, locks }) => {
    try {
      await setIfAbsent(transport, `${prefix}a`, 100);
      await until(async () => !(await locks.query("a")).held, "the key with px: 100 did not expire");
      equal(await setIfAbsent(transport, `${prefix}a`, 5000), "OK", "set() of a key that has expired");
    } finally {
      await locks.forceRelease("a");
    }
  });

  scenario(
    "set stores the value unchanged, and eval reads it back",
    async ({ transport, otherTransport, prefix, locks, open }) => {
      for (const [index, label] of [
        "plain",
        ' "quoted" \\ ',
        "naïve ☃ 🔒",
        "two\nlines\r\n\0",
        "12345",
        "{}[]null",
      ].entries()) {
        const name = String(index);
        const token = `t${"0123456789-_abcdefghij"} ${label}`;
        await setIfAbsent(transport, prefix + name, 20_000, token);
        const snapshot = await open(otherTransport).query(name);
        equal(snapshot.holders[0]?.owner, label, "the label inside a value that was set");
        ok(
          await locks.restore({ name, token }).release(),
          `the value ${JSON.stringify(token)} was not stored unchanged`,
        );
      }
    },
  );

  scenario("eval returns arrays of strings and integers", async ({ transport, open }) => {
    const settled: Promise<unknown>[] = [];
    const recording: Transport = {
      set: (...request) => transport.set(...request),
      eval(...request) {
        const response = Promise.resolve().then(() => transport.eval(...request));
        return response.finally(() => settled.push(response));
      },
    };

    // Ignore the error, because the assertions below describe a bad reply more precisely.
    const query = open(recording).query("a");
    query.catch(() => {});
    await until(() => settled.length, "no reply arrived");

    const reply = await settled[0];
    const shown = JSON.stringify(reply);
    ok(Array.isArray(reply), `eval() must return the script's array, but returned ${shown}`);
    const entries = reply.every((entry) => typeof entry === "string" || Number.isSafeInteger(entry));
    ok(entries, `eval() must return the script's strings and integers, but returned ${shown}`);
  });

  scenario("eval rejects when the script is invalid", async ({ transport, prefix }) => {
    const error = await rejects(transport.eval("this is no Lua", [`${prefix}a`], []), "eval() of an invalid script");
    ok(
      error instanceof Error && error.message,
      "eval() of an invalid script must reject with an Error that has a message",
    );
  });

  scenario("concurrent requests get their own replies", async ({ transport, prefix, locks }) => {
    const keys = Array.from({ length: 10 }, (_, index) => String(index));
    for (const key of keys.filter((_, index) => index % 2)) await setIfAbsent(transport, prefix + key, 20_000);

    // Queries come first, while only half of the keys exist, so that their replies differ.
    const snapshots = await Promise.all(keys.map((key) => locks.query(key)));
    const answers = await Promise.all(keys.map((key) => setIfAbsent(transport, prefix + key, 20_000)));
    for (const [index, key] of keys.entries()) {
      equal(answers[index], index % 2 ? null : "OK", `the reply to concurrent set() ${key} of 10`);
      equal(snapshots[index]?.held, index % 2 === 1, `the reply to concurrent query() ${key} of 10`);
    }

    await Promise.all(keys.map((key) => locks.forceRelease(key)));
  });

  scenario("getMany, if implemented, returns the values in order, and null for a missing key", async (fixture) => {
    const { transport, prefix } = fixture;
    // The library does not use it on a cluster.
    if (!transport.getMany || transport.nodes) return;

    const first = await fixture.locks.acquire("a", { owner: 'naïve "1"' });
    const second = await fixture.locks.acquire("b");
    const values = await transport.getMany(["b", "missing", "a"].map((name) => prefix + name));

    equal(JSON.stringify(values), JSON.stringify([second.token, null, first.token]), "the reply to getMany()");
    for (const lease of [first, second]) await lease.release();
  });
}
