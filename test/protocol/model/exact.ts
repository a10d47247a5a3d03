// Compares the Lua with its JavaScript ports on a clock that only the test moves. Unlike compare.ts, it needs no
// tolerance, so it can check every fencing token, TTL, score and notification, also at the instant of an expiry.
import { expect, inject } from "vitest";
import { PORTS } from "../../../adapters/js-scripts/all.ts";
import type { PortKeys } from "../../../adapters/js-scripts/port.ts";
import { MemoryData } from "../../../adapters/memory/data.ts";
import { SCRIPTS } from "../../../src/protocol/all.ts";
import { decodeReply, type RespClient, RespError, type RespReply } from "../../support/redis/resp.ts";
import type { Step } from "./commands.ts";
import { allOf, argsOf, expandReply, isSet, keyOf, keysOf, recordOf } from "./js-scripts.ts";

/** The server time at which each run starts, in microseconds. It is not a whole millisecond, so that rounding matters. */
export const START_MICROS = 1_800_000_000_000_400;

/**
 * Gives a script the time in its last argument, and collects its notifications. Redis's own clock cannot be stopped, so
 * a TTL of n ms is stored as n × 100 + 90 seconds, and reads as n ms for the next 90 seconds.
 */
const preludeOf = ({ lacksExpireOptions = false }: ServerOptions): string => `
local real, published, micros = redis, {}, table.remove(ARGV)
local function on_test_clock(run)
  return function(name, ...)
    if name == 'TIME' then return { micros:sub(1, -7), micros:sub(-6) } end
    if name == 'PUBLISH' then published[#published + 1] = table.concat({ ... }, ' ') end

    local args = { ... }
    if ${lacksExpireOptions} and args[3] == 'GT' then error('ERR wrong number of arguments') end

    local at = name == 'PEXPIRE' and 2 or args[#args - 1] == 'PX' and #args
    if at and args[at]:find('^[1-9]%d*$') then args[at] = args[at] .. '90000' end

    local reply = run(name, unpack(args))
    if name == 'PTTL' and reply > 0 then return math.floor(reply / 100000) end
    return reply
  end
end
local redis = { call = on_test_clock(real.call), pcall = on_test_clock(real.pcall) }
`;

const SET = "redis.call('SET', KEYS[1], ARGV[1], 'NX', 'PX', ARGV[2])";
const DELETE = "redis.call('DEL', KEYS[1])";

/** As in Redis, a key still exists in the millisecond in which its TTL reaches zero. */
const PASS = `
for _, key in ipairs(KEYS) do
  local left = redis.call('PTTL', key)
  if left >= 0 then real.call('PEXPIRE', key, ('%.0f'):format((left - ARGV[1]) * 100000 + 90000)) end
end`;

const READ_KEYS = `
local found = {}
for at, key in ipairs(KEYS) do
  local is_set = redis.call('TYPE', key).ok == 'zset'
  local value = is_set and redis.call('ZRANGE', key, '0', '-1', 'WITHSCORES') or redis.call('GET', key)
  found[at] = { value, redis.call('PTTL', key) }
end
return found`;

/** What a step has done. Numbers in `response` are strings, because a script may echo a TTL as it received it. */
export interface Effect {
  response: string[] | "error";
  /** Sorted, because they go to different channels. */
  published: string[];
  keys: { key: string; value: unknown; pttl: number }[];
}

interface Call {
  script: string;
  keys: readonly string[];
  args: readonly string[];
}

const normalizeResponse = (response: unknown, step: Step): string[] =>
  step.do === "eval" ? (expandReply(response, step) as unknown[]).map(String) : [];

interface ServerOptions {
  /** Whether `PEXPIRE … GT` fails, as it does before Redis 7. */
  lacksExpireOptions?: boolean;
}

/** Runs steps on the ports, and lists the commands that repeat them on Redis. */
class PortRun {
  readonly commands: string[][] = [];
  readonly #locks: readonly string[];
  readonly #prelude: string;
  readonly #data = new MemoryData(() => Math.floor(this.#micros / 1000));
  #micros = START_MICROS;
  #published: string[] = [];

  constructor(locks: readonly string[], server: ServerOptions) {
    this.#prelude = preludeOf(server);
    this.#locks = locks;
    this.#data.time = () => this.#micros;
    this.#data.publish = (channel, message) => this.#published.push(`${channel} ${message}`);
  }

  runStep(step: Step): Effect {
    this.#published = [];
    let response: Effect["response"];
    try {
      response = normalizeResponse(this.#execute(step), step);
    } catch {
      response = "error";
    }

    const keys = allOf(this.#locks);
    this.#repeatOnRedis({ script: READ_KEYS, keys, args: [] });
    return { response, published: this.#published.sort(), keys: keys.flatMap((key) => this.#readKey(key)) };
  }

  #execute(step: Step): unknown {
    const data = this.#data;
    if (step.do === "pass") {
      const ms = Math.round(step.seconds * 1000);
      this.#micros += ms * 1000;
      return this.#repeatOnRedis({ script: PASS, keys: allOf(this.#locks), args: [`${ms}`] });
    }

    const lock = this.#locks[step.lock] as string;
    if (step.do === "eval") {
      const keys = keysOf(step.script, lock);
      const args = argsOf(step, data.get(lock) ?? "", data.get(recordOf(lock)) ?? "");
      this.#repeatOnRedis({ script: SCRIPTS[step.script], keys, args });
      return PORTS[step.script](data, keys as unknown as PortKeys, args);
    }

    const key = keyOf(step, lock);
    if (step.do === "delete") {
      data.delete(key);
      return this.#repeatOnRedis({ script: DELETE, keys: [key], args: [] });
    }

    if (data.get(key) === undefined) data.set(key, step.value, step.ttl);
    return this.#repeatOnRedis({ script: SET, keys: [key], args: [step.value, `${step.ttl}`] });
  }

  #repeatOnRedis({ script, keys, args }: Call): void {
    const source = `${this.#prelude}
local response = (function() ${script}
end)()
return { response or false, published }`;
    this.commands.push(["EVAL", source, `${keys.length}`, ...keys, ...args, `${this.#micros}`]);
  }

  #readKey(key: string): Effect["keys"] {
    const value = this.#data.get(key);
    if (value === undefined) return [];
    return [{ key, value: isSet(key) ? JSON.parse(value) : value, pttl: this.#data.pttl(key) }];
  }
}

function parseEffect(step: Step, reply: RespReply, keysReply: RespReply, locks: readonly string[]): Effect {
  const [found] = decodeReply(keysReply) as [[value: string | string[] | null, pttl: number][]];
  const keys = allOf(locks).flatMap((key, index) => {
    const [value, pttl] = found[index] as (typeof found)[number];
    return value === null ? [] : [{ key, value: Array.isArray(value) ? parseMembers(value) : value, pttl }];
  });
  if (reply instanceof RespError) return { response: "error", published: [], keys };

  const [response, published] = decodeReply(reply) as [unknown, string[]];
  return { response: normalizeResponse(response, step), published: published.sort(), keys };
}

const parseMembers = (list: string[]): unknown[] =>
  list.flatMap((member, index) => (index % 2 ? [] : [[member, Number(list[index + 1])]]));

let runs = 0;

/** Fails at the first step that has another effect on Redis than on the ports. Resolves to each step's effect. */
export async function compareExactly(client: RespClient, steps: Step[], server: ServerOptions = {}): Promise<Effect[]> {
  const prefix = `${inject("redisPrefix")}exact:${process.pid}:${runs++}:`;
  const locks = [`${prefix}{a}b`, `${prefix}c`];
  const ports = new PortRun(locks, server);
  const expected = steps.map((step) => ports.runStep(step));

  const replies = await client.sendAll([...ports.commands, ["DEL", ...allOf(locks)]]);

  return steps.map((step, index) => {
    const [reply, keysReply] = replies.slice(2 * index, 2 * index + 2) as [RespReply, RespReply];
    const effect = parseEffect(step, reply, keysReply, locks);
    expect(effect, `step ${index}, ${JSON.stringify(step)}`).toEqual(expected[index]);
    return effect;
  });
}
