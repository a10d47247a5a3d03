// Plays Upstash in front of a Redis. Upstash stops a script after about 250 ms, and keeps what it has written.
import type { Redis } from "ioredis";
import { type Fetch, upstash } from "../../../../adapters/upstash.ts";
import type { Transport } from "../../../../src/index.ts";
import { NAMES } from "../../../../src/protocol/all.ts";

const STOPPED = "execution timed out";

/**
 * Makes a script count down its writes in the key `counter`, and stop right after the one that reaches zero. No `pcall`
 * can catch that.
 */
const preludeFor = (counter: string): string => `
local real, real_pcall, is_stopped = redis, pcall, false
local WRITES = { SET = true, DEL = true, PEXPIRE = true, ZADD = true, ZREM = true, ZREMRANGEBYSCORE = true, PUBLISH = true }
local READS = { GET = true, PTTL = true, TIME = true, INFO = true, SCAN = true, ZCOUNT = true, ZRANGE = true, ZRANK = true, ZREVRANGEBYSCORE = true, ZSCORE = true }
local function counted(run)
  return function(command, ...)
    assert(WRITES[command] or READS[command], 'add this command to the test: ' .. command)
    local reply = run(command, ...)
    is_stopped = WRITES[command] and real.call('DECR', '${counter}') == 0
    if is_stopped then error('${STOPPED}') end
    return reply
  end
end
local function pcall(...)
  local ok, value = real_pcall(...)
  if is_stopped then error('${STOPPED}') end
  return ok, value
end
local redis = { call = counted(real.call), pcall = counted(real.pcall) }
`;

export class StoppingUpstash {
  /** The name of the script that was stopped, if there were enough writes. */
  stoppedScript: string | undefined;
  /** Whether a stop is the beginning of an outage, during which every request is refused. */
  failsAfterStop = false;
  readonly #redis: Redis;
  readonly #counter: string;

  /** `counter` is a key for this server's own use. */
  constructor(redis: Redis, counter: string) {
    this.#redis = redis;
    this.#counter = counter;
  }

  /** Stops one script, after this many writes of all scripts together. */
  async stopAfter(writes: number): Promise<void> {
    await this.#redis.set(this.#counter, writes, "PX", 600_000);
  }

  /** With a `suffix` for its keys, the transport is one server of a quorum. */
  transport(suffix = ""): Transport {
    const fetch: Fetch = async (_url, { body }) => {
      const [status, json] = await this.#respond(JSON.parse(body), suffix);
      return { status, text: async () => JSON.stringify(json) };
    };
    return upstash({ url: "https://upstash.invalid", token: "secret", timeout: 60_000, fetch });
  }

  async #respond([command = "", ...args]: string[], suffix: string): Promise<[status: number, body: object]> {
    if (this.stoppedScript && this.failsAfterStop) return [401, { error: "Unauthorized" }];
    // DELEX is a single write, so the release script is the more interesting path.
    if (command === "DELEX") return [400, { error: "ERR unknown command 'DELEX'" }];
    if (command === "SET") return [200, { result: await this.#redis.call("SET", args[0] + suffix, ...args.slice(1)) }];

    const [flagged = "", keyCount = "", ...rest] = args;
    const script = flagged.replace(/^#!.*/, "");
    const keysAndArgs = rest.map((word, index) => (index < Number(keyCount) ? word + suffix : word));
    try {
      return [200, { result: await this.#redis.eval(preludeFor(this.#counter) + script, keyCount, ...keysAndArgs) }];
    } catch (error) {
      const { message } = error as Error;
      if (!message.includes(STOPPED)) return [400, { error: message }];

      this.stoppedScript = NAMES.get(script) ?? "unknown";
      return [400, { error: `ERR Error running script: ${STOPPED}` }];
    }
  }
}
