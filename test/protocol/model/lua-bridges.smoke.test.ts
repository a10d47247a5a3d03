// Upstash does not document how it converts values between Lua and commands. These tests run the scripts on Redis behind
// a prelude that converts them in the other plausible ways.
import { afterAll, describe, expect, inject, onTestFinished, test } from "vitest";
import { SCRIPTS } from "../../../src/protocol/all.ts";
import type { ScriptName } from "../../../src/protocol/signatures.ts";
import { fuzz } from "../../support/random/fuzz.ts";
import { type RespClient, RespError, respClient } from "../../support/redis/resp.ts";
import { RECEIPT_IDS, TOKENS } from "./commands.ts";
import { compare, OF_MEMORY } from "./compare.ts";
import { allOf, keysOf, withReceiptMode } from "./js-scripts.ts";

/** Each field is a Lua expression. */
interface Bridge {
  /** What a command returns for the status `text`. */
  status: string;
  /** What it returns for a missing value. */
  missing: string;
  /** What it returns for `text`, which is a score or a part of TIME. */
  numeric: string;
  /** What `redis.pcall` returns for the error `text`. */
  failure: string;
  /** What `redis.call` raises for it. */
  raised: string;
}

const BRIDGES: Record<string, Bridge> = {
  "statuses and errors are strings": {
    status: "text",
    missing: "nil",
    numeric: "tonumber(text)",
    failure: "text",
    raised: "text",
  },
  "statuses are true and errors are nil": {
    status: "true",
    missing: "false",
    numeric: "('%.16e'):format(text)",
    failure: "nil",
    raised: "{ err = text }",
  },
};

/** Conditions under which a command fails. `name` is the command, and `command` is the same with its arguments. */
const NEVER = "false";
const OPTIONAL = "name == 'PUBLISH' or name == 'INFO' or command[4] == 'NX' or command[4] == 'GT'";
const OUT_OF_MEMORY = "name == 'SET' and not has_written";

function preludeOf({ status, missing, numeric, failure, raised }: Bridge, refuses: string): string {
  return `
local redis, pcall = redis, pcall
do
  local real, has_written = redis, false
  local function status(text) return ${status} end
  local function numeric(text) return ${numeric} end

  -- Returns the reply, or nil and an error.
  local function run(...)
    local name, command = ..., { ... }
    -- A bridge may format 3000000 as 3e+06.
    for _, argument in ipairs(command) do assert(type(argument) == 'string', 'an argument is not a string') end
    if ${refuses} then return nil, 'ERR refused' end
    if name == 'PEXPIRE' then has_written = true end

    local reply = real.pcall(...)
    if not reply then return ${missing} end
    if name == 'ZSCORE' and type(reply) == 'string' then return numeric(reply) end
    if type(reply) ~= 'table' then return reply end
    if reply.err then return nil, reply.err end
    if reply.ok then return status(reply.ok) end
    if name == 'TIME' then return { numeric(reply[1]), numeric(reply[2]) } end
    if command[5] == 'WITHSCORES' then
      for at = 2, #reply, 2 do reply[at] = numeric(reply[at]) end
    end
    return reply
  end

  redis = {}
  function redis.call(...)
    local reply, text = run(...)
    if text then error(${raised}, 0) end
    return reply
  end
  function redis.pcall(...)
    local reply, text = run(...)
    if text then return ${failure} end
    return reply
  end

  -- The pcall of Redis 7 replaces an error table with its text, and the standard one does not.
  function pcall(callee, ...)
    local args = { ... }
    return xpcall(function() return callee(unpack(args)) end, function(raised) return raised end)
  end
end
local bit, cjson, cmsgpack, struct
`;
}

const redis = respClient(inject("redisUrl"));
afterAll(redis.close);

/** A client that puts the prelude before each of the library's scripts. */
function behind(prelude: string): RespClient {
  const sources = Object.values(SCRIPTS);
  const wrap = (command: string[]) => command.map((part) => (sources.includes(part) ? prelude + part : part));
  return {
    url: redis.url,
    send: (...command) => redis.send(...wrap(command)),
    sendAll: (commands) => redis.sendAll(commands.map(wrap)),
    close() {},
  };
}

const [TOKEN, WAITER] = TOKENS as [string, string];
const TTL = "60000";
const RECORD_TTL = "3600000";
let locks = 0;

describe.each(Object.entries(BRIDGES))("if %s", (_, bridge) => {
  /** Returns a new lock's keys, and a function that runs a script on them and returns the response as strings. */
  function lockFixture(refuses: string) {
    const key = `${inject("redisPrefix")}bridge:${locks++}`;
    const [, , result] = allOf([key]) as [string, string, string];
    onTestFinished(async () => void (await redis.send("DEL", ...allOf([key]))));
    const client = behind(preludeOf(bridge, refuses));

    async function run(script: ScriptName, ...args: string[]): Promise<string[]> {
      const keys = keysOf(script, key);
      const reply = await client.send(
        "EVAL",
        SCRIPTS[script],
        `${keys.length}`,
        ...keys,
        ...withReceiptMode(script, args),
      );
      if (reply instanceof RespError) throw reply;
      return [reply].flat().map(String);
    }

    const hold = () => redis.send("SET", key, TOKEN, "PX", TTL);
    return { key, result, client, run, hold };
  }

  test("a late duplicate of an acquire request leaves a released lock free", async () => {
    const { key, run } = lockFixture(NEVER);
    expect(await run("acquire", TOKEN, TTL, RECORD_TTL, "1")).toContain("granted");
    expect(await run("release", TOKEN, "0", RECORD_TTL)).toContain("freed");
    expect(await run("acquire", TOKEN, TTL, RECORD_TTL, "1")).toContain("spent");
    expect(await redis.send("EXISTS", key)).toBe(0);
  });

  test("a failed SET NX does not count as a grant", async () => {
    const { run, hold } = lockFixture(OPTIONAL);
    await hold();
    expect(await run("acquire", WAITER, TTL, RECORD_TTL, "1")).toContain("busy");
  });

  test("a lock is extended although PEXPIRE rejects GT", async () => {
    const { key, run, hold } = lockFixture(OPTIONAL);
    await hold();
    expect(await run("extend", TOKEN, "120000")).toContain("held");
    expect(await redis.send("PTTL", key)).toBeGreaterThan(Number(TTL));
  });

  test("an extension gives no TTL to a lock without one although PEXPIRE rejects GT", async () => {
    const { key, run } = lockFixture(OPTIONAL);
    await redis.send("SET", key, TOKEN);

    await run("extend", TOKEN, TTL);

    expect(await redis.send("PTTL", key)).toBe(-1);
  });

  test("a release keeps the key for minHold although the server is out of memory", async () => {
    const { key, run, hold } = lockFixture(OUT_OF_MEMORY);
    await hold();
    expect(await run("release", TOKEN, TTL, RECORD_TTL)).toContain("freed");
    expect(`${await redis.send("GET", key)}`).toBe(`.${TOKEN}`);
  });

  test.for(["rename", "write"] as const)(
    "a release in mode %s leaves its receipt without memory or RENAME",
    async (mode) => {
      const { key, client, hold } = lockFixture(`name == 'RENAME' or (${OUT_OF_MEMORY})`);
      const keys = keysOf("release", key, { id: RECEIPT_IDS[0] as string, mode });
      const release = () => client.send("EVAL", SCRIPTS.release, `${keys.length}`, ...keys, TOKEN, "0", "", mode);
      await hold();

      expect(`${await release()}`).toMatch(/^freed/);
      expect(await redis.send("EXISTS", key)).toBe(0);
      expect(`${await release()}`).toMatch(/^freed/);
    },
  );

  test("a rejected result is reported, and the previous one is deleted", async () => {
    const { result, run, hold } = lockFixture(OUT_OF_MEMORY);
    await hold();
    await redis.send("SET", result, "1 =old", "PX", TTL);
    const reply = await run("result-queue-release", TOKEN, "0", RECORD_TTL, "channel", TTL, "2 =new");
    expect(reply).toEqual(["refused", "-1", "", "=ERR refused"]);
    expect(await redis.send("EXISTS", result)).toBe(0);
  });

  test("a quorum server that denies INFO reports no uptime", async () => {
    const { run } = lockFixture(OPTIONAL);
    const [outcome, , , uptime] = await run("quorum-acquire", TOKEN, TTL, RECORD_TTL, "", "1");
    expect([outcome, uptime]).toEqual(["granted", "="]);
  });

  test("every TTL that a script computes reaches the command as a string", async () => {
    const { run } = lockFixture(NEVER);
    expect(await run("release", TOKENS[2] as string, "0", RECORD_TTL)).toContain("unrecorded");
    const [, , fence] = await run("acquire", TOKEN, TTL, RECORD_TTL, "");
    expect(await run("join", TOKEN, TTL, RECORD_TTL, `${Number(fence) + 1}`)).toContain("held");
    expect(await run("quorum-repair", TOKEN, "", RECORD_TTL, `${Number(fence) + 2}`, "")).toContain("held");
    expect(await run("queue-acquire", WAITER, TTL, RECORD_TTL, "channel", "11000", "", "")).toContain("watch");
    expect(await run("queue-release", TOKEN, "0", RECORD_TTL, "other")).toEqual(["1"]);
  });

  test("a scan finds a lock", async () => {
    const { key, run, hold } = lockFixture(NEVER);
    await hold();
    const found: string[] = [];
    let cursor = "=0";
    do {
      const [next, ...page] = await run("scan", cursor.slice(1), key);
      found.push(...page);
      cursor = next as string;
    } while (cursor !== "=0");
    expect(found).toContain(`=${key}`);
  });

  describe.each([
    ["every command works", NEVER],
    ["optional commands fail", OPTIONAL],
  ])("and %s", (_, refuses) => {
    const client = behind(preludeOf(bridge, refuses));
    test.each(OF_MEMORY)("random runs %s", (_, runPorts, runs) =>
      fuzz(40, runs, (run) => compare(runPorts, run, client)),
    );
  });
});
