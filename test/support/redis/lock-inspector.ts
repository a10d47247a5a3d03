import { expect } from "vitest";
import { until } from "../until.ts";
import { keysLike, type RespClient, replyText } from "./resp.ts";

/** The lock of one test: its name, its Redis key, and a predicate for the commands that use it. */
export interface TestLock {
  name: string;
  key: string;
  about(command: string[]): boolean;
}

export interface LockInspector {
  fresh(): TestLock;
  /** The value of the lock's key, `null` when it is free. */
  holder(subject: TestLock): Promise<string | null>;
  /** Asserts that within `ms`, all that remains of this lock in Redis is a record with a TTL. */
  expectNothingLeft(subject: TestLock, ms?: number): Promise<void>;
}

let count = 0;

export function lockInspector(redis: RespClient, prefix: string): LockInspector {
  async function leftovers({ name }: TestLock): Promise<string[]> {
    const left: string[] = [];
    for (const key of await keysLike(redis, `*${name}*`)) {
      const pttl = (await redis.send("PTTL", key)) as number;
      const record = key.startsWith("fence.7t5:") && pttl > 0;
      if (!record && pttl !== -2) left.push(`${key} (${pttl} ms)`);
    }
    return left;
  }

  return {
    fresh() {
      const name = `n${++count}-${process.pid}-${Math.random().toString(36).slice(2)}`;
      const key = prefix + name;
      return { name, key, about: (command) => command.includes(key) };
    },
    async holder({ key }) {
      const value = await redis.send("GET", key);
      return value === null ? null : replyText(value);
    },
    async expectNothingLeft(subject, ms = 0) {
      let left: string[] = [];
      const look = async () => {
        left = await leftovers(subject);
        return left.length === 0;
      };
      await until(look, "keys are left", ms).catch(() => {});
      expect(left).toEqual([]);
    },
  };
}
