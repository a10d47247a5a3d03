import * as fc from "fast-check";
import Redis from "ioredis";
import { afterAll, expect, inject, test } from "vitest";
import { ioredis } from "../../../adapters/ioredis.ts";
import { createLocks, type Lease, type Locks, type SerializedLease } from "../../../src/index.ts";
import { fuzz } from "../../support/random/fuzz.ts";
import { startRedis } from "../../support/servers/redis.ts";
import { text, value } from "./arbitraries.ts";
import { AUXILIARY, assertInside, ending, texts, type Watched, watched } from "./watch.ts";

const bytes = (name: string) => new TextEncoder().encode(name).length;

/** Whether the string survives a UTF-8 round trip, which a lone surrogate does not. */
const isUnicode = (name: string) =>
  new TextDecoder("utf-8", { ignoreBOM: true }).decode(new TextEncoder().encode(name)) === name;

/** The documented rule for lock names. */
function isName(name: unknown, prefix: string): name is string {
  if (typeof name !== "string" || name === "" || bytes(name) > 1024) return false;
  return isUnicode(name) && !AUXILIARY.some((auxiliary) => (prefix + name).startsWith(auxiliary));
}

const isPrefix = (prefix: string) => isUnicode(prefix) && bytes(prefix) <= 1024;

// Some inputs try to inject FLUSHALL, which a bug would let through.
const server = await startRedis();
const redis = new Redis(server.url);
afterAll(async () => {
  await redis.quit();
  await server.stop();
});

test("every name maps to its own key under the prefix, or is rejected before any request", {
  timeout: 300_000,
}, async () => {
  await fuzz(
    6_000,
    // An array would be a multi-key lock.
    fc.tuple(
      fc.oneof(text, value).filter((name) => !Array.isArray(name)),
      fc.constantFrom("lock:", "", "a*", "fence."),
    ),
    async ([name, prefix]) => {
      const world = watched();
      const locks = createLocks(world.transport, { clock: world.clock, prefix });
      const valid = isName(name, prefix);
      const { value: lease, error } = await ending(world, 0, () => locks.tryAcquire(name as string), "OPTIONS");
      if (!valid) {
        expect([error?.name, world.sent.length]).toEqual(["LockOptionsError", 0]);
        return;
      }
      expect(world.sent.map(({ keys }) => keys)).toEqual([[prefix + name, `fence.7t5:${prefix}${name}`]]);
      expect(lease?.name).toBe(name);
      const listed: string[] = [];
      for await (const each of locks.list()) listed.push(each.name);
      expect(listed).toContain(name);
      expect(await lease?.release()).toBe(true);
      assertInside(world, prefix);
    },
  );
});

test("Redis never treats a prefix as a pattern or script, so list() returns only the locks under it", {
  timeout: 300_000,
}, async () => {
  // Other test files use the same server, and the generated prefix may be empty.
  const base = `${inject("redisPrefix")}fuzz:`;
  const transport = ioredis(redis);
  const nameOf = text.filter((name) => isName(name, base));
  await fuzz(200, fc.tuple(text.filter(isPrefix), text.filter(isPrefix), nameOf), async ([one, two, name]) => {
    fc.pre(one !== two && isPrefix(base + one) && isPrefix(base + two));
    const ours = createLocks(transport, { prefix: base + one });
    const theirs = createLocks(transport, { prefix: base + two });
    const leases = [await ours.acquire(name), ...(one + name === `${two}z` ? [] : [await theirs.acquire("z")])];
    const listed: string[] = [];
    for await (const each of ours.list()) listed.push(each.name);
    const expected = [one + name, `${two}z`].filter((key) => key.startsWith(one)).map((key) => key.slice(one.length));
    expect(listed.sort()).toEqual([...new Set(expected)].sort());
    expect((await ours.query(name)).held).toBe(true);
    for (const lease of leases) expect(await lease.release()).toBe(true);
    await redis.del(leases.length ? [`fence.7t5:${base}${one}${name}`, `fence.7t5:${base}${two}z`] : []);
  });
});

const DAY = 86_400_000;

const KNOWN = [
  ...["ttl", "wait", "maxAttempts", "retry", "commandTimeout", "renew", "maxHold", "minHold", "fair", "fence", "owner"],
  ...["waitUntil", "mode", "steal", "ifAvailable", "prefix", "onEvent"],
];

/** Options with arbitrary values. Most of the option names are valid. */
const options = fc
  .array(
    fc.tuple(
      fc.oneof(
        { weight: 9, arbitrary: fc.constantFrom(...KNOWN) },
        fc.constantFrom("", "Ttl", "__proto__", "constructor", "0"),
      ),
      value,
    ),
    { maxLength: 3 },
  )
  .map((entries) => Object.fromEntries(entries) as object);

/** Every function that accepts options. */
const PLACES: Record<string, (world: Watched, locks: Locks, options: object) => unknown> = {
  createLocks: ({ transport, clock }, _, options) => createLocks(transport, { clock, ...options }).tryAcquire("x"),
  withOptions: (_, locks, options) => locks.withOptions(options).tryAcquire("x"),
  tryAcquire: (_, locks, options) => locks.tryAcquire("x", options),
  acquire: (_, locks, options) => locks.acquire("x", options),
  request: (_, locks, options) => locks.request("x", options, () => undefined),
  wrap: (_, locks, options) => locks.wrap(() => undefined, { name: "x", ...options })(),
  restore: (_, locks, options) => locks.restore({ name: "x", token: `t${"a".repeat(22)}` }, options).verify(),
};

test("arbitrary options are accepted or rejected cleanly, with no other error, request or leftover key", {
  timeout: 300_000,
}, async () => {
  await fuzz(5_000, fc.tuple(fc.constantFrom(...Object.keys(PLACES)), options), async ([place, given]) => {
    const world = watched();
    const locks = createLocks(world.transport, { clock: world.clock });
    const { error } = await ending(world, 0, () => PLACES[place]?.(world, locks, given), "OPTIONS");
    if (error) {
      expect(world.sent).toEqual([]);
      expect(error.message.length).toBeLessThan(3000);
    }
    const { prefix } = given as { prefix?: string | null };
    assertInside(world, place === "createLocks" ? (prefix ?? "lock:") : "lock:");
    for (const { pttl } of world.store.entries()) {
      expect(Number.isInteger(pttl) && pttl > 0, `a key that lives for ${pttl} ms`).toBe(true);
    }
    const mayRenewForever = "maxHold" in given || "renew" in given;
    await world.clock.advance(mayRenewForever ? 3 * DAY : 31 * DAY);
    const left = world.store.entries().filter(({ key }) => !key.startsWith("fence."));
    if (!mayRenewForever) expect(left).toEqual([]);
  });
});

test("extend and close accept or cleanly reject an arbitrary duration", { timeout: 300_000 }, async () => {
  await fuzz(1_600, fc.tuple(value, value), async ([ttl, grace]) => {
    const world = watched();
    const locks = createLocks(world.transport, { clock: world.clock });
    const lease = await locks.acquire("x");
    const before = lease.expiresAt;
    const { value: until } = await ending(world, 0, () => lease.extend(ttl as number), "OPTIONS");
    if (until !== undefined) expect(until).toBeGreaterThanOrEqual(before);
    const sent = world.sent.length;
    const { error } = await ending(world, DAY, () => locks.close({ grace: grace as number }), "OPTIONS");
    if (error) expect(world.sent.length).toBe(sent);
    else expect([lease.held, world.clock.pending.count]).toEqual([false, 0]);
  });
});

const OTHER = `t${"Zz9-_".repeat(4)}ab`;
const NEARLY = ["", "t", OTHER.slice(0, 22), ...["x", "\n", "+"].map((end) => OTHER + end)];
const BEFORE = [" ", ".", "?"].map((begin) => begin + OTHER);

/** A field of a serialized lease, either unchanged or replaced by an arbitrary value. */
const field = (...others: fc.Arbitrary<unknown>[]) =>
  fc.oneof(
    { weight: 3, arbitrary: fc.constant({ keep: true }) },
    ...others.map((other) => other.map((put) => ({ put }))),
  );

const changes = fc.record({
  name: field(text, value),
  token: field(fc.constantFrom(OTHER, `${OTHER} me`, ...NEARLY, ...BEFORE), text, value),
  fence: field(value),
  ttl: field(value),
  minHold: field(value),
});

/** Character edits that corrupt a serialized lease in transit. */
const damage = fc.array(
  fc.tuple(fc.nat(200), fc.constantFrom("", '"', "}", ",", "0", "-", "e9", "t", "null", "\\u0000", " ")),
  {
    maxLength: 3,
  },
);

function damaged(message: string, cuts: [number, string][]): unknown {
  let changed = message;
  for (const [at, put] of cuts) changed = changed.slice(0, at) + put + changed.slice(at + 1);
  try {
    return JSON.parse(changed);
  } catch {
    return undefined;
  }
}

async function harmless(make: (handed: SerializedLease) => unknown): Promise<void> {
  const world = watched();
  const locks = createLocks(world.transport, { clock: world.clock });
  const given = await locks.acquire("given", { ttl: "5s" });
  const bystander = await locks.acquire("x", { owner: "me" });
  const handed = given.handOver();
  const serialized = make(handed) as SerializedLease;
  const { token } = Object(serialized);
  const before = world.store.entries().find(({ key }) => key === "lock:x");

  const restored = await ending(world, 0, () => locks.restore(serialized), "OPTIONS");
  const errors: unknown[] = [restored.error];
  if (restored.value) {
    const lease: Lease = restored.value;
    for (const call of [() => lease.verify(), () => lease.extend(), () => lease.release()])
      errors.push((await ending<unknown>(world, 5000, call, "LOST")).error);
  }
  assertInside(world, "lock:");
  expect(world.store.entries().find(({ key }) => key === "lock:x")).toEqual(before);
  expect(await bystander.verify()).toBe(true);
  if (typeof token !== "string") return;
  // Only look for a leak if the token is long enough not to match by accident, and no other field contains it.
  const { token: _, ...others } = Object(serialized);
  const isElsewhere = Object.values(others).some((put) => typeof put === "string" && put.includes(token));
  if (/[\w-]{20}/.test(token) && !isElsewhere) expect(texts(errors)).not.toContain(token);
}

test("an arbitrary serialized lease is restored or rejected without affecting other locks", {
  timeout: 300_000,
}, async () => {
  await fuzz(2_400, changes, (fields) =>
    harmless((handed) => {
      const put = Object.entries(fields).flatMap(([key, change]) => ("put" in change ? [[key, change.put]] : []));
      return { ...handed, ...Object.fromEntries(put) };
    }),
  );
});

test("corrupted JSON or a value that is not a lease does not affect other locks", { timeout: 300_000 }, async () => {
  await fuzz(1_000, damage, (cuts) => harmless((handed) => damaged(JSON.stringify(handed), cuts)));
  await fuzz(200, value, (anything) => harmless(() => anything));
});
