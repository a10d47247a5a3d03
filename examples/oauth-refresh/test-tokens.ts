import assert from "node:assert/strict";
import { test } from "node:test";
import { createLocks } from "holdfast";
import { memory } from "holdfast/memory";
import { forgetAccess, getAccess, type Services } from "./tokens.ts";

/**
 * Returns services with the locks and the grant in memory, and the refresh
 * tokens that were sent.
 */
function setUp(): {
  services: Services;
  stored: Map<string, string>;
  sent: string[];
} {
  const stored = new Map([["alice", "first"]]);
  const sent: string[] = [];

  const services: Services = {
    // Waiters poll, as they do in the Worker on Upstash.
    locks: createLocks(memory({ wakeups: false })),
    provider: "example",
    grants: {
      read: async (account) => stored.get(account) ?? null,
      async replace(account, old, next) {
        if (stored.get(account) !== old) return false;
        stored.set(account, next);
        return true;
      },
    },
    async askProvider(token) {
      sent.push(token);
      return {
        access_token: `access for ${token}`,
        refresh_token: `after ${token}`,
        expires_in: 3600,
      };
    },
    encrypt: async (text) => text,
    decrypt: async (text) => text,
  };
  return { services, stored, sent };
}

test("30 concurrent calls send the refresh token once", async () => {
  const { services, stored, sent } = setUp();
  const results = await Promise.all(
    Array.from({ length: 30 }, () => getAccess(services, "alice")),
  );

  assert.deepEqual(
    new Set(results.map(({ token }) => token)),
    new Set(["access for first"]),
  );
  assert.deepEqual(sent, ["first"]);
  assert.equal(stored.get("alice"), "after first");
});

test("an empty refresh token in the response keeps the grant", async () => {
  const { services, stored } = setUp();
  services.askProvider = async () => ({
    access_token: "access",
    refresh_token: "",
    expires_in: 3600,
  });

  await getAccess(services, "alice");
  assert.equal(stored.get("alice"), "first");
});

test("a disconnected account has no access", async () => {
  const { services, stored } = setUp();
  await getAccess(services, "alice");

  stored.delete("alice");
  await forgetAccess(services, "alice");
  assert.deepEqual(await getAccess(services, "alice"), {
    error: "not_connected",
  });
});
