// Plays Upstash in front of a Redis. Upstash stops a script after about 250 ms, and keeps what it has written.
import type { Redis } from "ioredis";
import { type Fetch, upstash } from "../../../adapters/upstash.ts";
import type { Transport } from "../../../src/index.ts";
import { NAME_BY_SOURCE, SCRIPTS } from "../../../src/protocol/all.ts";

const STOPPED = "execution timed out";
const WRITE = /'(SET|DEL|RENAME|PEXPIRE|ZADD|ZREM|ZREMRANGEBYSCORE|PUBLISH)'/;

/** Splits a script into lines. A line's `context` includes the previous line, because some lines have the same text. */
function linesOf(script: string): { text: string; context: string }[] {
  return script.split("\n").map((text, index, lines) => ({ text, context: `${lines[index - 1]}\n${text}` }));
}

const ALL_LINES = Object.values(SCRIPTS).flatMap(linesOf);

/** Every line of Lua that writes, with its context. A line that several scripts include is listed once. */
export const WRITING_LINES: readonly string[] = [
  ...new Set(ALL_LINES.filter(({ text }) => WRITE.test(text)).map(({ context }) => context)),
];

/** Appends the index in `WRITING_LINES` to the name of each write command, as in 'SET 12'. */
function numberWrites(script: string): string {
  return linesOf(script)
    .map(({ text, context }) => text.replace(WRITE, `'$1 ${WRITING_LINES.indexOf(context)}'`))
    .join("\n");
}

const NUMBERED_SCRIPTS = new Map(Object.values(SCRIPTS).map((script) => [script, numberWrites(script)]));

export interface Stop {
  script: string;
  /** One of `WRITING_LINES`. */
  line: string;
}

type Response = [status: number, body: object];

export class StoppingUpstash {
  readonly stops: Stop[] = [];
  /** Every key that a script has received, which includes the receipts. */
  readonly scriptKeys: Set<string> = new Set();
  /** Runs after each stop, before the client learns of it. */
  onStop: (() => Promise<unknown>) | undefined;
  /** One of `WRITING_LINES`, if only its writes count toward a stop. */
  countedLine: string | undefined;
  /** Whether a stop is the beginning of an outage, during which every request is refused. */
  failsAfterStop = false;
  /** Whether a script fails if its first write needs memory. */
  isOutOfMemory = false;
  /** Whether `PEXPIRE … GT` fails, as it does before Redis 7. */
  lacksExpireOptions = false;
  readonly #redis: Redis;
  readonly #counter: string;
  #interceptNext: ((respond: () => Promise<Response>) => Promise<Response>) | undefined;

  /** `counter` is a key for this server's own use. */
  constructor(redis: Redis, counter: string) {
    this.#redis = redis;
    this.#counter = counter;
  }

  /** Stops one script, after this many writes of all scripts together. 0 cancels the stop. */
  async stopAfter(writes: number): Promise<void> {
    await this.#redis.set(this.#counter, writes, "PX", 600_000);
  }

  /** Executes the next request only after `meanwhile`, and resolves once it has. */
  delayNextRequest(meanwhile: () => Promise<unknown>): Promise<unknown> {
    return new Promise((resolve) => {
      this.#interceptNext = (respond) => {
        const response = meanwhile().then(respond);
        resolve(response);
        return response;
      };
    });
  }

  /** With a `suffix` for its keys, the transport is one server of a quorum. */
  transport(suffix = ""): Transport {
    const fetch: Fetch = async (url, { body }) => {
      const parsed = JSON.parse(body);
      const respond = () => (url.endsWith("/pipeline") ? this.#runAll(parsed, suffix) : this.#respond(parsed, suffix));
      const intercept = this.#interceptNext;
      this.#interceptNext = undefined;

      const [status, json] = await (intercept ? intercept(respond) : respond());
      return { status, text: async () => JSON.stringify(json) };
    };
    return upstash({ url: "https://upstash.invalid", token: "secret", timeout: 60_000, fetch });
  }

  async #runAll(commands: string[][], suffix: string): Promise<Response> {
    const responses = await Promise.all(commands.map((command) => this.#respond(command, suffix)));
    return [200, responses.map(([, body]) => body)];
  }

  async #respond([command = "", ...args]: string[], suffix: string): Promise<Response> {
    if (this.stops.length > 0 && this.failsAfterStop) return [401, { error: "Unauthorized" }];
    if (command === "EVALSHA") return [400, { error: "NOSCRIPT No matching script. Please use EVAL." }];
    if (command === "MGET") return [200, { result: await this.#redis.mget(args.map((key) => key + suffix)) }];
    if (command === "SET") return [200, { result: await this.#redis.call("SET", args[0] + suffix, ...args.slice(1)) }];

    const [flagged = "", keyCount = "", ...rest] = args;
    const script = flagged.replace(/^#!.*/, "");
    const keysAndArgs = rest.map((word, index) => (index < Number(keyCount) ? word + suffix : word));
    for (const key of keysAndArgs.slice(0, Number(keyCount))) this.scriptKeys.add(key);
    const stoppable = this.#prelude() + NUMBERED_SCRIPTS.get(script);
    try {
      return [200, { result: await this.#redis.eval(stoppable, keyCount, ...keysAndArgs) }];
    } catch (error) {
      const { message } = error as Error;
      const [, lineIndex] = new RegExp(`${STOPPED} at (\\d+)`).exec(message) ?? [];
      if (!lineIndex) return [400, { error: message }];

      this.stops.push({
        script: NAME_BY_SOURCE.get(script) as string,
        line: WRITING_LINES[Number(lineIndex)] as string,
      });
      await this.onStop?.();
      return [400, { error: `ERR Error running script: ${STOPPED}` }];
    }
  }

  /** Makes a script count down its writes, and stop right after the one that reaches zero. No `pcall` can catch that. */
  #prelude(): string {
    const isCounted = this.countedLine ? `line == '${WRITING_LINES.indexOf(this.countedLine)}'` : "true";
    return `
local real, real_pcall, stop, has_written = redis, pcall, nil, false
local READS = { GET = true, PTTL = true, TIME = true, INFO = true, SCAN = true, ZCOUNT = true, ZRANGE = true, ZRANK = true, ZREVRANGEBYSCORE = true, ZSCORE = true }
local function counted(run)
  return function(numbered, ...)
    if READS[numbered] then return run(numbered, ...) end
    local command, line = numbered:match('^(%u+) (%d+)$')
    assert(line, 'add this command to the test: ' .. numbered)

    local needs_memory = not has_written and (command == 'SET' or command == 'ZADD')
    if ${this.isOutOfMemory} and needs_memory then error("OOM command not allowed when used memory > 'maxmemory'.", 0) end
    if ${this.lacksExpireOptions} and select(3, ...) == 'GT' then error('ERR wrong number of arguments', 0) end

    local reply = run(command, ...)
    has_written = true
    if ${isCounted} and real.call('DECR', '${this.#counter}') == 0 then
      stop = '${STOPPED} at ' .. line
      error(stop)
    end
    return reply
  end
end
local function pcall(...)
  local ok, value = real_pcall(...)
  if stop then error(stop) end
  return ok, value
end
local redis = { call = counted(real.call), pcall = counted(real.pcall) }
`;
  }
}
