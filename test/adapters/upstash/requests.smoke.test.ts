import { inspect } from "node:util";
import { afterAll, afterEach, beforeAll, expect, inject, test, vi } from "vitest";
import { type UpstashOptions, upstash } from "../../../adapters/upstash.ts";
import { type AcquireOptions, createLocks } from "../../../src/index.ts";
import { failsWith, outcome } from "../../support/outcome.ts";
import { withOwnFetch } from "../../support/own-fetch.ts";
import { type RestFixture, restFixture } from "../../support/upstash/fixture.ts";

const url = "https://eu1-calm-cod-1234.upstash.io";
const token = "AXsdASQgM2Y-secret";
const FLAG = "#!lua flags=allow-key-locking\n";

const prefix = `${inject("redisPrefix")}upstash:`;
let rest: RestFixture;
let stock: RestFixture;
let older: RestFixture;
beforeAll(async () => {
  const redisUrl = inject("redisUrl");
  rest = await restFixture(prefix, { redisUrl, token });
  stock = await restFixture(prefix, { redisUrl, keyLocking: "refuse" });
  older = await restFixture(prefix, { redisUrl, keyLocking: "refuse as 6.2" });
});
afterEach(() => vi.unstubAllGlobals());
afterAll(() => Promise.all([rest, stock, older].map((each) => each.close())));

test("rejects an invalid URL", () => {
  const host = url.slice("https://".length);
  for (const wrong of [undefined, "", host, `redis://default:pw@${host}:6379`, `https://user@${host}`, `ftp://${host}`])
    expect(() => upstash({ url: wrong as string, token }), wrong).toThrow(/"url" .*UPSTASH_REDIS_REST_URL/);
});

test("rejects an invalid token or timeout, without showing the token", () => {
  for (const wrong of [undefined, "", "two words", '"quoted"', "'quoted'", "two\nlines", "a\ttab", "umläut"]) {
    const make = () => upstash({ url, token: wrong as string });
    expect(make, wrong).toThrow(/"token" .*UPSTASH_REDIS_REST_TOKEN/);
    if (wrong) expect(make).not.toThrow(wrong);
  }
  for (const wrong of [0, -1, Number.NaN, "5s"])
    expect(() => upstash({ url, token, timeout: wrong as number }), `${wrong}`).toThrow(/"timeout" .*milliseconds/);
});

test("does not send the token to a remote host over plain HTTP unless allowHttp is set", () => {
  for (const far of ["example.com", "10.0.0.5:8079", "localhost.example.com", "127.0.0.1.example.com"]) {
    expect(() => upstash({ url: `http://${far}`, token }), far).toThrow(/http:.*https:.*allowHttp/);
    upstash({ url: `http://${far}`, token, allowHttp: true });
  }
  for (const near of ["localhost:8079", "127.0.0.1:8079", "[::1]:8079"]) upstash({ url: `http://${near}`, token });
});

test.each([undefined, null, "https://example.com", 7, () => {}, {}])("rejects %s as options", (wrong) => {
  expect(() => upstash(wrong as unknown as UpstashOptions)).toThrow(TypeError);
});

test.each([
  ["Upstash's", ["UPSTASH_REDIS_REST_URL", "UPSTASH_REDIS_REST_TOKEN"]],
  ["Vercel's", ["KV_REST_API_URL", "KV_REST_API_TOKEN"]],
])("fromEnv reads %s two variables, and names the one that is missing", async (_, [address = "", secret = ""]) => {
  const env = { [address]: rest.server.url, [secret]: token };
  expect(await createLocks(upstash.fromEnv(env), { prefix }).request(rest.fresh().name, () => "done")).toBe("done");
  for (const name of Object.keys(env)) {
    for (const missing of [undefined, ""]) expect(() => upstash.fromEnv({ ...env, [name]: missing })).toThrow(name);
  }
  expect(() => upstash.fromEnv(undefined as never)).toThrow(/pass a Worker's env/);
});

/** An environment that throws an error with this name for every variable that it does not have. */
const strict = (variables: Record<string, string>, name: string) =>
  new Proxy(variables, {
    get(target, key) {
      if (key in target) return Reflect.get(target, key);
      throw Object.assign(new Error(`cannot read ${String(key)}`), { name });
    },
  });

test("fromEnv accepts a validated environment that rejects unknown names", () => {
  expect(upstash.fromEnv(strict({ KV_REST_API_URL: url, KV_REST_API_TOKEN: token }, "ReferenceError"))).toBeDefined();
  expect(() => upstash.fromEnv(strict({}, "ReferenceError"))).toThrow(/neither UPSTASH_REDIS_REST_URL nor/);
  expect(() => upstash.fromEnv({})).toThrow(/cloudflare\.config\.ts/);
});

test("fromEnv reports a missing permission in Deno, and a variable that fails its validation", () => {
  const denied = strict({ KV_REST_API_URL: url, KV_REST_API_TOKEN: token }, "NotCapable");
  const invalid = Object.defineProperty({}, "UPSTASH_REDIS_REST_URL", {
    get: () => strict({}, "ZodError").UPSTASH_REDIS_REST_URL,
  });
  for (const env of [denied, { get: (name: string) => denied[name] }, invalid]) {
    expect(() => upstash.fromEnv(env)).toThrow("cannot read UPSTASH_REDIS_REST_URL");
  }
});

test("errors contain neither the REST token nor a lock token", async () => {
  const wrong = createLocks(upstash({ url: rest.server.url, token: "another-secret" }));
  const unauthorized = await failsWith("BACKEND", wrong.acquire("x"));
  expect(unauthorized.message).toMatch(/401.*token/);
  expect(inspect(unauthorized, { depth: 9, showHidden: true })).not.toContain("another-secret");

  const echo: typeof fetch = async (_url, init) => {
    throw new TypeError("fetch failed", { cause: new Error(inspect(init, { depth: 9 })) });
  };
  const leaky = createLocks(rest.transport("own", { fetch: echo }), { wait: 50, commandTimeout: 100 });
  const { error } = await outcome(leaky.acquire("x", { owner: "me" }));
  const shown = inspect(error, { depth: 9, showHidden: true });
  expect(shown).not.toContain(token);
  expect(shown).not.toMatch(/\bt[\w-]{22}\b/);
  await leaky.close();
});

test.each(["own", "sdk"] as const)("a script's error is found inside Upstash's traceback: %s", async (caller) => {
  const lock = rest.fresh();
  await rest.redis.send("HSET", lock.key, "field", "value");
  const { error } = await outcome(rest.transport(caller).eval("return redis.call('GET', KEYS[1])", [lock.key], []));
  expect(`${error}`).toMatch(/ERR Error running script: @user_script:\d: WRONGTYPE .*\nstack traceback:/);

  const from = rest.server.requests.length;
  const { message } = await failsWith("BACKEND", rest.locks({ wait: "3s" }, caller).acquire(lock.name));
  expect(message).toMatch(/Redis: WRONGTYPE [\w ]+\. This key holds other data/);
  // A hash that fails is repeated with its source.
  expect(rest.server.requests.length - from).toBeLessThanOrEqual(2);
  await rest.redis.send("DEL", lock.key);
});

/** Runs a lock through its whole lifecycle, including every kind of query. */
async function lifeOf({ locks, fresh }: RestFixture, fence: boolean) {
  const { name } = fresh();
  const all = locks({ fence, owner: "life" });
  const lease = await all.acquire(name);
  expect(await all.tryAcquire(name)).toBeNull();
  await lease.extend("1m");
  expect(await lease.verify()).toBe(true);
  expect((await all.query(name)).held).toBe(true);
  expect(await lease.release()).toBe(true);
  expect(await all.forceRelease(name)).toBe(false);
}

test("every command is one POST to the root path, with only string arguments", async () => {
  const sent: RequestInit[] = [];
  const spy: typeof fetch = (address, init) => {
    expect(new URL(String(address)).href).toBe(`${rest.server.url}/`);
    sent.push(init as RequestInit);
    return fetch(address, init);
  };
  const locks = createLocks(rest.transport("own", { fetch: spy }), { prefix });
  for (const fence of [true, false]) await locks.request(rest.fresh().name, { fence }, (lease) => lease.extend("1m"));
  expect(sent.length).toBeGreaterThan(5);
  for (const { method, body, redirect } of sent) {
    const command: unknown[] = JSON.parse(body as string);
    expect(command.filter((part) => typeof part !== "string")).toEqual([]);
    expect({ method, redirect }).toEqual({ method: "POST", redirect: "manual" });
  }
});

test.each([true, false])("scripts request key locking (fence: %s)", async (fence) => {
  const from = rest.server.requests.length;
  await lifeOf(rest, fence);
  const commands = rest.server.requests.slice(from).map(({ command }) => command);
  const scripts = commands.filter(([name]) => name === "EVAL");
  expect(scripts.length).toBeGreaterThan(3);
  for (const [, script] of scripts) expect(script?.startsWith(FLAG)).toBe(true);
});

test.each([
  ["Redis 7", () => stock],
  ["Redis 6.2", () => older],
])("tries the flag only once if the server does not support it: %s", async (_, behind) => {
  const stock = behind();
  const locks = createLocks(stock.transport(), { prefix });
  const lock = stock.fresh();
  for (let round = 0; round < 3; round++) await locks.request(lock.name, () => {});
  const commands = stock.server.requests.map(({ command }) => command);
  expect(commands.filter(([, script]) => script?.startsWith(FLAG))).toHaveLength(1);
  // Each round is an acquire and a release.
  expect(commands).toHaveLength(3 * 2 + 1);
  await stock.expectNothingLeft(lock);
  for (const fence of [true, false]) await lifeOf(stock, fence);
});

test.each(["return 1", "not Lua", "# not Lua", "#!lua\nreturn 1"])(
  "the script %j leaves the flag on",
  async (script) => {
    const transport = rest.transport();
    const lock = rest.fresh();
    await outcome(transport.eval(script, [lock.key], []));

    await transport.eval("return 2", [lock.key], []);
    expect(rest.server.requests.at(-1)?.command[1]).toBe(`${FLAG}return 2`);
  },
);

test.each(["stall", "stallBody"] as const)("the adapter's timeout aborts the request: %s", async (kind) => {
  const lock = rest.fresh();
  const fault = rest.server.faults.next(kind, { when: lock.about });
  const { error } = await outcome(rest.transport("own", { timeout: 150 }).set(lock.key, "x", { nx: true, px: 500 }));
  expect((error as Error).message).toBe("no response within 150 ms");
  // It may have been executed.
  expect(error).not.toHaveProperty("definitive");
  // The server sees the connection close, so nothing is left open.
  await fault.done;
});

test("sets cache: no-store only if the runtime supports it", async () => {
  let cache: unknown;
  const platforms = fetch;
  const spy: typeof fetch = (address, init) => {
    cache = (init as RequestInit).cache;
    return platforms(address, init);
  };
  /** Returns the option of the last request, because a connection that closes at the wrong moment causes a retry. */
  async function asked(): Promise<unknown> {
    await withOwnFetch(spy, () => rest.locks().query("x"));
    return cache;
  }
  expect(await asked()).toBe("no-store");
  // Workers from before November 2024 throw on this option.
  vi.stubGlobal("Request", class {});
  expect(await asked()).toBeUndefined();
  // Jest's jsdom has no such global.
  vi.stubGlobal("Request", undefined);
  expect(await asked()).toBeUndefined();
});

/** Makes `SET … NX GET` in scripts return nil if the key exists, as Upstash documents for a failed condition. */
const AS_DOCUMENTED = `
local redis = (function(real)
  local function ask(how)
    return function(...)
      local reply, words = real[how](...), ' ' .. table.concat({ ... }, ' ') .. ' '
      if (...) == 'SET' and words:find(' NX ') and words:find(' GET ') and type(reply) == 'string' then return false end
      return reply
    end
  end
  return setmetatable({ call = ask('call'), pcall = ask('pcall') }, { __index = real })
end)(redis)
`;

// Each kind of caller uses a different script.
test.each<AcquireOptions>([{}, { fair: true }, { mode: "shared" }])(
  "mutual exclusion holds whatever the service replies to SET with NX and GET: %o",
  async (options) => {
    const fetch: UpstashOptions["fetch"] = (address, init) => {
      const command = JSON.parse(`${init.body}`);
      if (command[0] === "EVAL")
        command[1] = command[1].replace("\n", AS_DOCUMENTED.replaceAll("\n", " ").concat("\n"));
      return globalThis.fetch(address, { ...init, body: JSON.stringify(command) });
    };
    const [one, two] = [1, 2].map(() => createLocks(upstash({ url: rest.server.url, token, fetch }), { prefix }));
    const { name } = rest.fresh();
    const lease = await one?.tryAcquire(name);
    expect(await two?.tryAcquire(name, options)).toBe(null);
    expect(await lease?.release()).toBe(true);
  },
);
