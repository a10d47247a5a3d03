// What the Upstash adapter and the scripts assume. The conformance suite can pass although one is false, because the
// adapter falls back silently, or because only a rare path depends on it.
import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { withAbortTimeout } from "../../adapters/support/timers.ts";
import type { UpstashOptions } from "../../adapters/upstash/options.ts";
import { RestApi } from "../../adapters/upstash/rest.ts";
import { upstash } from "../../adapters/upstash.ts";
import { subscribe } from "../../adapters/upstash-subscribe.ts";
import { SCAN } from "../../src/protocol/lock-scripts.ts";
import { until } from "../support/until.ts";
import { createRestSender } from "../support/upstash/sender.ts";

export interface Check {
  name: string;
  run(): Promise<void>;
}

const REPLICA_ROUNDS = 20;

/** Each script gets a key that does not exist. */
const SCRIPTS = [
  { name: "a script's empty table arrives as []", script: "return {}", expected: [] },
  { name: "a script's integer keeps 16 digits", script: "return 1798765432109877", expected: 1_798_765_432_109_877 },
  { name: "a script gets an integer as a number", script: "return type(call('PTTL', key))", expected: "number" },
  {
    name: "a script gets a stored number as a string",
    script: "call('SET', key, '42') return type(call('GET', key))",
    expected: "string",
  },
  { name: "a script gets an empty array as a table", script: "return #call('ZRANGE', key, '0', '-1')", expected: 0 },
  {
    name: "a script gets members and scores in a flat table",
    script: "call('ZADD', key, '1', 'a', '2', 'b') return call('ZRANGE', key, '0', '-1', 'WITHSCORES')[3]",
    expected: "b",
  },
  {
    name: "ZRANGE with REV counts ranks from the largest score",
    script:
      "call('ZADD', key, '1', 'a', '2', 'b', '3', 'c') return call('ZRANGE', key, '2', '2', 'REV', 'WITHSCORES')[1]",
    expected: "a",
  },
  {
    name: "ZRANGE with REV finds nothing beyond the last rank",
    script: "call('ZADD', key, '1', 'a') return #call('ZRANGE', key, '2147483647', '2147483647', 'REV', 'WITHSCORES')",
    expected: 0,
  },
  {
    name: "pcall catches the error of a command",
    script: "call('SET', key, 'value') return tostring((pcall(call, 'ZCARD', key)))",
    expected: "false",
  },
  {
    name: "a script can write after TIME",
    script: "call('TIME') call('SET', key, 'value') return call('GET', key)",
    expected: "value",
  },
  {
    name: "no key expires while a script runs",
    // The loop has to outlast the TTL, and takes several milliseconds. It cannot watch TIME,
    // which may not advance in a script.
    script: "call('SET', key, 'value', 'PX', '1') for _ = 1, 1000000 do end return call('GET', key)",
    expected: "value",
  },
];

export function assumptions(database: UpstashOptions, prefix: string): Check[] {
  const send = createRestSender(database);
  const transport = upstash(database);
  const key = `${prefix}assumption`;
  const setKey = () => send(["SET", key, "value", "PX", "60000"]);
  const runKeyLocked = (script: string) => send(["EVAL", `#!lua flags=allow-key-locking\n${script}`, "1", key]);

  async function keyLocking(): Promise<void> {
    await setKey();
    assert.equal(await runKeyLocked("return redis.call('GET', KEYS[1])"), "value");
  }

  /** The flag shows in that the script cannot use a key that is not in KEYS. */
  async function keyLockingByHash(): Promise<void> {
    const script = "#!lua flags=allow-key-locking\nif ARGV[1] then redis.call('GET', ARGV[1]) end return 'ran'";
    const hash = createHash("sha1").update(script).digest("hex");

    assert.equal(await send(["EVAL", script, "1", key]), "ran");
    assert.equal(await send(["EVALSHA", hash, "1", key]), "ran");
    await assert.rejects(
      send(["EVALSHA", hash, "1", key, `${key}:undeclared`]),
      { message: /^ERR / },
      "by its hash, the script could use a key that is not in KEYS, so it may lock the whole database",
    );
  }

  /** A read replica may lack a write that the primary has just confirmed. */
  async function hashOnPrimary(): Promise<void> {
    // A script without a write is the likeliest to be sent to a replica.
    const script = "#!lua flags=allow-key-locking\nreturn redis.call('GET', KEYS[1])";
    const hash = createHash("sha1").update(script).digest("hex");
    await send(["EVAL", script, "1", key]);

    // A replica waits for the writes of the client that reads, so another one has to write.
    const sendAsOther = createRestSender(database);
    for (let round = 0; round < REPLICA_ROUNDS; round++) {
      await sendAsOther(["SET", key, `round ${round}`, "PX", "60000"]);
      assert.equal(await send(["EVALSHA", hash, "1", key]), `round ${round}`, "the script read an older value");
    }
  }

  async function rename(): Promise<void> {
    const renamed = `${key}#renamed`;
    const script = "#!lua flags=allow-key-locking\nredis.call('RENAME', KEYS[1], KEYS[2])";
    await setKey();

    await send(["EVAL", script, "2", key, renamed]);

    assert.deepEqual([await send(["GET", key]), await send(["GET", renamed])], [null, "value"]);
    assert.ok(Number(await send(["PTTL", renamed])) > 0, "the key has lost its TTL");
  }

  async function pipeline(): Promise<void> {
    const commands = [
      ["SET", key, "value", "PX", "60000"],
      ["ZCARD", key],
      ["GET", key],
    ];
    const api = new RestApi(database);
    const { status, body } = await withAbortTimeout(api.chooseLimit(undefined), (signal) =>
      api.postPipeline(commands, signal),
    );

    assert.equal(status, 200, `the whole pipeline failed with HTTP ${status}`);
    const [first, second, third] = body as { result?: unknown; error?: string }[];
    assert.deepEqual([first?.result, third?.result], ["OK", "value"]);
    assert.match(`${second?.error}`, /WRONGTYPE/);
  }

  async function publish(): Promise<void> {
    // A waiter's channel is in base64, and becomes part of a URL.
    const channel = `${prefix}a/b+c`;
    const messages: string[] = [];
    const unsubscribe = await subscribe(database).listen(channel, (message) => messages.push(message));

    try {
      await runKeyLocked(`return redis.call('PUBLISH', '${channel}', 'hello')`);
      await until(async () => messages.includes("hello"), "the message did not arrive", 10_000);
    } finally {
      unsubscribe();
    }
  }

  async function scan(): Promise<void> {
    await setKey();
    // The script puts "=" in front of the cursor and of each key.
    let cursor = "=0";
    do {
      const [next = "=0", ...keys] = (await send(["EVAL", SCAN, "0", cursor.slice(1), key])) as string[];
      if (keys.includes(`=${key}`)) return;
      cursor = next;
    } while (cursor !== "=0");
    assert.fail("the script did not find the key");
  }

  async function checkScript(script: string, expected: unknown): Promise<void> {
    await send(["DEL", key]);
    const response = await transport.eval(`local call, key = redis.call, KEYS[1]\n${script}`, [key], []);
    assert.deepEqual(response, expected);
  }

  return [
    { name: "scripts accept the key-locking flag", run: keyLocking },
    { name: "a script keeps that flag with its hash", run: keyLockingByHash },
    { name: "a script that runs by its hash reads the latest write", run: hashOnPrimary },
    { name: "a key-locked script can RENAME a key, which keeps its TTL", run: rename },
    { name: "each command of a pipeline has its own result or error", run: pipeline },
    { name: "a key-locked script can PUBLISH", run: publish },
    { name: "the SCAN script runs without keys", run: scan },
    ...SCRIPTS.map(({ name, script, expected }) => ({ name, run: () => checkScript(script, expected) })),
  ];
}
