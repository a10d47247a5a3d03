// What the Upstash adapter assumes. It falls back silently if one is false, so the conformance suite passes anyway.
import assert from "node:assert/strict";
import type { UpstashOptions } from "../../adapters/upstash/options.ts";
import { createRestSender } from "../../adapters/upstash/rest.ts";
import { subscribe } from "../../adapters/upstash-subscribe.ts";
import { SCAN } from "../../src/protocol/lock-scripts.ts";
import { until } from "../support/until.ts";

export interface Check {
  name: string;
  run(): Promise<void>;
}

export function assumptions(database: UpstashOptions, prefix: string): Check[] {
  const send = createRestSender(database);
  const key = `${prefix}assumption`;
  const setKey = () => send(["SET", key, "value", "PX", "60000"]);
  const runKeyLocked = (script: string) => send(["EVAL", `#!lua flags=allow-key-locking\n${script}`, "1", key]);

  async function keyLocking(): Promise<void> {
    await setKey();
    assert.equal(await runKeyLocked("return redis.call('GET', KEYS[1])"), "value");
  }

  async function compareAndDelete(): Promise<void> {
    await setKey();
    assert.equal(await send(["DELEX", key, "IFEQ", "another value"]), 0);
    assert.equal(await send(["DELEX", key, "IFEQ", "value"]), 1);
  }

  async function publish(): Promise<void> {
    const channel = `${prefix}channel`;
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

  return [
    { name: "scripts accept the key-locking flag", run: keyLocking },
    { name: "DELEX compares and deletes", run: compareAndDelete },
    { name: "a key-locked script can PUBLISH", run: publish },
    { name: "the SCAN script runs without keys", run: scan },
  ];
}
