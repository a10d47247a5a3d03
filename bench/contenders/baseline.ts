import { createHash, randomBytes } from "node:crypto";
import { openIoredis } from "./clients.ts";
import { type Contender, TTL } from "./contender.ts";

export const BASELINE = "raw SET NX PX, EVALSHA";
export const BASELINE_AGAIN = "raw SET NX PX, EVALSHA, again";

const COMPARE_AND_DELETE =
  'if redis.call("GET", KEYS[1]) == ARGV[1] then return redis.call("DEL", KEYS[1]) else return 0 end';

/** The baseline: the two bare commands, sent by the same client. It never waits for a lock. */
function baseline(name: string): Contender {
  return {
    name,
    protocol: "TCP",
    async open(address) {
      const { client, close } = await openIoredis(address);
      await client.script("LOAD", COMPARE_AND_DELETE);
      const sha = createHash("sha1").update(COMPARE_AND_DELETE).digest("hex");
      return {
        async acquire(key) {
          const token = randomBytes(16).toString("base64url");
          if ((await client.set(key, token, "PX", TTL, "NX")) !== "OK") throw new Error("the lock is already held");
          return () => client.evalsha(sha, 1, key, token);
        },
        close,
      };
    },
  };
}

export const BASELINES: readonly Contender[] = [baseline(BASELINE), baseline(BASELINE_AGAIN)];
