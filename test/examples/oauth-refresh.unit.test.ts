/** Runs examples/oauth-refresh in virtual time, while the provider, the backend and other processes fail. */
import { describe, expect, test, vi } from "vitest";
import { memory } from "../../adapters/memory.ts";
import { createLocks, type Locks } from "../../src/index.ts";
import * as flights from "../../src/single-flight.ts";
import { faulty, virtualClock } from "../../src/testing.ts";
import { read } from "../support/docs/markdown.ts";
import { exampleFileBody } from "../support/docs/samples.ts";
import { outcome } from "../support/outcome.ts";

/** Evaluates a file of the example with these globals, and returns the expression `result`. */
function load<T>(file: string, result: string, globals: object): T {
  const scope = { ...flights, ...globals };
  const code = `${exampleFileBody(`oauth-refresh/${file}`)}return ${result};`;
  return new Function(...Object.keys(scope), code)(...Object.values(scope));
}

interface Tokens {
  getAccess(services: object, account: string, rejected?: string): Promise<{ token?: string; error?: string }>;
  forgetAccess(services: object, account: string): Promise<void>;
}

/** One account, a provider that accepts each refresh token once, and any number of processes. */
class Deployment {
  readonly clock = virtualClock();
  readonly store = memory({ clock: this.clock, wakeups: false });
  readonly backend = faulty(this.store);
  /** The refresh token in the database. */
  stored: string | null = "r";
  /** The refresh tokens that the provider has received. */
  readonly sent: string[] = [];
  /** How long the provider takes, in milliseconds. */
  latency = 12_000;
  respond = (token: string, isReused: boolean): object =>
    isReused
      ? { error: "invalid_grant" }
      : { access_token: `access ${token}`, refresh_token: `${token}+`, expires_in: 3600 };

  readonly #tokens = load<Tokens>("tokens.ts", "{ getAccess, forgetAccess }", {
    AbortSignal: { timeout: (ms: number) => this.#timeout(ms) },
  });

  #timeout(ms: number): AbortSignal {
    const controller = new AbortController();
    this.clock.timer(ms, () => controller.abort(new Error("timed out")));
    return controller.signal;
  }

  sleep(ms: number): Promise<void> {
    return new Promise((resolve) => void this.clock.timer(ms, resolve));
  }

  outage(ms: number): void {
    this.backend.next("hang", { times: Infinity });
    this.clock.timer(ms, () => this.backend.clear());
  }

  readonly askProvider = (token: string, signal: AbortSignal): Promise<object> => {
    const isReused = this.sent.includes(token);
    this.sent.push(token);
    return new Promise((resolve, reject) => {
      signal.addEventListener("abort", () => reject(signal.reason));
      this.clock.timer(this.latency, () => resolve(this.respond(token, isReused)));
    });
  };

  readonly grants = {
    read: async () => this.stored,
    replace: async (_: string, old: string, next: string) => {
      if (this.stored !== old && this.stored !== next) return false;
      this.stored = next;
      return true;
    },
  };

  /** Its default TTL is the short one that Workers are advised to use. */
  process({ key = "key 1", ...own }: { key?: string; provider?: string; grants?: object } = {}) {
    const locks = createLocks(this.backend, { clock: this.clock, ttl: "10s", wait: "1m" });
    const { grants, askProvider } = this;
    const services = { locks, provider: "calendar", grants, askProvider, ...cipherWith(key), ...own };
    return {
      locks,
      get: (rejected?: string) => this.#tokens.getAccess(services, "alice", rejected),
      forget: () => this.#tokens.forgetAccess(services, "alice"),
    };
  }

  /** Resolves to the distinct results of concurrent calls from separate processes. */
  async crowd(count: number, call = () => this.process().get()): Promise<unknown[]> {
    const outcomes = await this.clock.runUntilSettled(
      Promise.all(Array.from({ length: count }, () => outcome(call()))),
    );
    const results = outcomes.map(({ value, error }) => value?.token ?? value?.error ?? (error as Error).name);
    return [...new Set(results)];
  }
}

function cipherWith(key: string) {
  return {
    encrypt: async (text: string) => `${key}:${btoa(text)}`,
    async decrypt(text: string) {
      if (!text.startsWith(`${key}:`)) throw new Error("wrong key");
      return atob(text.slice(key.length + 1));
    },
  };
}

test.each([{}, { expires_in: null }, { expires_in: "3600" }, { expires_in: 30 }, { expires_in: 5_184_000 }])(
  "30 callers cause one refresh if the token's expiry is %j",
  async (expiry) => {
    const app = new Deployment();
    app.respond = () => ({ access_token: "secret", refresh_token: "next", ...expiry });
    expect(await app.crowd(30)).toEqual(["secret"]);
    expect([app.sent, app.stored]).toEqual([["r"], "next"]);
    expect(JSON.stringify(app.store.entries())).not.toContain("secret");
  },
);

test("an account with two providers gets each provider's own token", async () => {
  const app = new Deployment();
  const crm = app.process({ provider: "crm", grants: { read: async () => "crm", replace: async () => true } });

  expect(await app.crowd(1)).toEqual(["access r"]);
  expect(await app.crowd(1, () => crm.get())).toEqual(["access crm"]);

  await app.clock.runUntilSettled(crm.forget());
  expect(await app.crowd(1)).toEqual(["access r"]);
  expect(app.sent).toEqual(["r", "crm"]);
});

test("a provider that does not rotate the refresh token leaves it in place", async () => {
  const app = new Deployment();
  app.respond = () => ({ access_token: "access" });
  expect([await app.crowd(3), app.stored]).toEqual([["access"], "r"]);
});

test("30 callers that reject the access token cause one more refresh", async () => {
  const app = new Deployment();
  await app.crowd(1);
  expect(await app.crowd(30, () => app.process().get("access r"))).toEqual(["access r+"]);
  expect(app.sent).toEqual(["r", "r+"]);
});

test.each([
  ["reconnects", "new", "access new", "new+"],
  ["disconnects", null, "not_connected", null],
])("a refresh in progress does not undo it if the user %s", async (_, grant, result, stored) => {
  const app = new Deployment();
  const refresh = app.process().get();
  await app.clock.advance(5000);

  app.stored = grant;
  await app.clock.runUntilSettled(app.process().forget());
  expect(await refresh).toEqual({ error: "grant_changed" });
  expect([await app.crowd(3), app.stored]).toEqual([[result], stored]);
});

test.each([0, 1000, 3000, 9900, 11_900])("a 12 s refresh survives a 9 s outage after %i ms", async (start) => {
  const app = new Deployment();
  app.clock.timer(start, () => app.outage(9000));
  const first = app.crowd(3);
  const late = app.sleep(start + 9001).then(() => app.process().get());

  // If the outage swallows the result, the next caller refreshes again, with the new token.
  const results = [...(await first), (await app.clock.runUntilSettled(late)).token];
  for (const result of results) expect(result).toMatch(/^access r\+?$/);
  expect(app.sent).toEqual([...new Set(app.sent)]);
  expect(app.stored).toBe(`${app.sent.at(-1)}+`);
});

test("a holder whose lease ran out during a slow read does not send the token", async () => {
  const app = new Deployment();
  const read = () => app.grants.read().then((token) => app.sleep(50_000).then(() => token));
  const slow = outcome(app.process({ grants: { ...app.grants, read } }).get());
  await app.clock.advance(100);
  app.outage(31_000);

  expect(await app.crowd(3)).toEqual(["access r"]);
  expect(await app.clock.runUntilSettled(slow)).toMatchObject({ error: { code: "LOST" } });
  expect(app.sent).toEqual(["r"]);
});

test("a holder that stalled past its TTL does not overwrite a newer token", async () => {
  const app = new Deployment();
  app.respond = () => ({ access_token: "access", refresh_token: `issued ${app.sent.length}` });
  const replace = (...args: [string, string, string]) => app.sleep(60_000).then(() => app.grants.replace(...args));
  const stale = outcome(app.process({ grants: { ...app.grants, replace } }).get());
  await app.clock.advance(100);
  app.outage(31_000);

  expect(await app.crowd(1)).toEqual(["access"]);
  await app.clock.runUntilSettled(stale);
  expect(app.stored).toBe("issued 2");
});

test.each([
  ["key", "key 0:e30="],
  ["format", `key 1:${btoa('{"access_token":"old"}')}`],
])("a cached result with another %s causes one refresh", async (_, text) => {
  const app = new Deployment();
  const older = { keep: "24h", encode: String, decode: String };
  await flights.singleFlight(app.process().locks, "oauth:calendar:alice", older, () => text);

  expect(await app.crowd(30)).toEqual(["access r"]);
  expect(app.sent).toEqual(["r"]);
});

test("a revoked grant costs one refresh, and every caller learns the cause", async () => {
  const app = new Deployment();
  app.latency = 100;
  app.respond = () => ({ error: "invalid_grant" });
  expect(await app.crowd(15)).toEqual(["invalid_grant"]);
  for (let call = 0; call < 15; call++) expect(await app.crowd(1)).toEqual(["invalid_grant"]);
  expect([app.sent, app.stored]).toEqual([["r"], "r"]);

  await app.clock.advance(10_001);
  await app.crowd(1);
  expect(app.sent).toHaveLength(2);
});

test("a provider that hangs holds the lock for 15 s, and the waiters do not resend the token", async () => {
  const app = new Deployment();
  app.latency = 3_600_000;
  const began = app.clock.monotonic();
  expect(await app.crowd(3)).toEqual(["Error", "SingleFlightError"]);
  expect(app.clock.monotonic() - began).toBeLessThan(16_000);
  expect(app.sent).toEqual(["r"]);
});

test("a database that hangs holds the lock for minutes at most", async () => {
  const app = new Deployment();
  void app.process({ grants: { read: () => new Promise(() => {}) } }).get();
  await app.clock.advance(151_000);
  expect(await app.crowd(1)).toEqual(["access r"]);
});

test("a deploy with the server's grace period lets the refresh finish", async () => {
  const app = new Deployment();
  const old = app.process();
  const refresh = old.get();
  await app.clock.advance(100);

  const grace = /grace: "(\w+)"/.exec(read("examples/oauth-refresh/server.ts"))?.[1];
  const closed = old.locks.close({ grace });
  expect(await app.crowd(3)).toEqual(["access r"]);
  await app.clock.runUntilSettled(Promise.all([refresh, closed]));
  expect(app.sent).toEqual(["r"]);
});

describe("the example for cookies", () => {
  const refreshCookie = load<(services: object, token: string) => Promise<object>>("cookie.ts", "refreshCookie", {});

  test("refreshes each device's token once, and gives a device only its own", async () => {
    const locks: Locks = createLocks(memory({ wakeups: false }));
    const askProvider = vi.fn(async (token: string) => ({ refresh_token: `${token}+` }));
    const refreshWith = (refreshToken: string) =>
      refreshCookie({ ...cipherWith("key"), locks, provider: "calendar", askProvider }, refreshToken);

    const responses = await Promise.all(["phone", "phone", "laptop", "phone"].map(refreshWith));
    expect(responses).toEqual(["phone+", "phone+", "laptop+", "phone+"].map((next) => ({ refresh_token: next })));
    expect(askProvider).toHaveBeenCalledTimes(2);
  });

  test("does not give one provider's response to a caller of another", async () => {
    await using locks = createLocks(memory());
    function refreshAt(provider: string): Promise<object> {
      const askProvider = async () => ({ access_token: provider });
      return refreshCookie({ ...cipherWith("key"), locks, provider, askProvider }, "token");
    }

    await refreshAt("calendar");

    expect(await refreshAt("crm")).toEqual({ access_token: "crm" });
  });
});

describe("the Worker's write of a new refresh token", () => {
  /** Writes to a D1 database that fails for the first `downtime` milliseconds. */
  async function write(downtime: number) {
    const clock = virtualClock();
    const began = clock.monotonic();
    const elapsed = () => clock.monotonic() - began;
    async function first(): Promise<string> {
      if (elapsed() < downtime) throw new Error("D1 is restarting");
      return "next";
    }
    const setTimeout = (callback: () => void, ms: number) => clock.timer(ms, callback);
    const grantsIn = load<(db: object) => Deployment["grants"]>("worker.ts", "grantsIn", { setTimeout });
    const grants = grantsIn({ prepare: () => ({ bind: () => ({ first }) }) });

    const result = await clock.runUntilSettled(outcome(grants.replace("alice", "old", "next")));
    return { ...result, elapsed: elapsed() };
  }

  test("does not pause if D1 is available", async () => {
    expect(await write(0)).toMatchObject({ value: true, elapsed: 0 });
  });

  test.each([1, 1000, 3000])("survives a restart of D1 that takes %i ms", async (downtime) => {
    expect(await write(downtime)).toMatchObject({ value: true });
  });

  test("rejects with D1's error within 4 s if D1 stays down", async () => {
    const { error, elapsed } = await write(Infinity);
    expect(error).toEqual(new Error("D1 is restarting"));
    expect(elapsed).toBeLessThanOrEqual(4000);
  });
});
