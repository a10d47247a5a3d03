import { equal, ok, rejectsWithCode } from "../../../src/conformance/assert.ts";
import type { Scenario } from "./fixture.ts";
import { createTap, type Interceptor, onFirstRequest, passThrough } from "./tap.ts";

/** Ways in which proxies and clients are known to mangle a reply. */
const MANGLERS: Record<string, (reply: unknown) => unknown> = {
  undefined: () => undefined,
  null: () => null,
  true: () => true,
  "a number": () => 1,
  "an empty string": () => "",
  "OK instead of an array": () => "OK",
  HTML: () => "<html><body>502 Bad Gateway</body></html>",
  "the word Aborted": () => "Aborted",
  "an empty object": () => ({}),
  "an empty array": () => [],
  "the array as JSON": (reply) => JSON.stringify(reply),
  "the array as a string": (reply) => String(reply),
  "the array in an array": (reply) => [reply],
  "an object with the array's entries": (reply) => ({ ...(reply as object) }),
  "only the first entry": (reply) => [(reply as unknown[])[0]],
  "all entries but the last": (reply) => (reply as unknown[]).slice(0, -1),
  "an extra entry": (reply) => [...(reply as unknown[]), 1],
  "entries in reverse": (reply) => (reply as unknown[]).toReversed(),
  "null entries": (reply) => (reply as unknown[]).map(() => null),
  "uppercase strings": (reply) => JSON.parse(JSON.stringify(reply).toUpperCase()),
};

const NOT_OK: readonly unknown[] = [undefined, true, false, 0, 1, "", "ok", "QUEUED", "Aborted", "+OK", ["OK"], [], {}];

const mangleReplies =
  (mangle: (reply: unknown) => unknown): Interceptor =>
  async (request) =>
    mangle(await request());

/** A malformed reply never counts as an acquisition. */
export function testMalformedReplies(scenario: Scenario): void {
  for (const [what, mangle] of Object.entries(MANGLERS)) {
    scenario(
      `${what}: tryAcquire rejects and leaves nothing behind`,
      async ({ transport, open, assertFree, waitUntil, cleanedUp }) => {
        const tapped = createTap(transport, onFirstRequest(mangleReplies(mangle)));
        await rejectsWithCode(
          open(tapped.transport).tryAcquire("a", { waitUntil }),
          "BACKEND",
          `tryAcquire() with a malformed reply (${what})`,
        );
        await cleanedUp();
        await assertFree("a", "after the cleanup");

        const impatient = open(createTap(transport, mangleReplies(mangle)).transport, { commandTimeout: "300ms" });
        await rejectsWithCode(impatient.query("a"), "BACKEND", `query() with a malformed reply (${what})`);
      },
    );
  }

  scenario(
    "tryAcquire rejects if set returns neither OK nor null",
    async ({ transport, open, assertFree, waitUntil, cleanedUp }) => {
      for (const answer of NOT_OK) {
        const tapped = createTap(transport, onFirstRequest(mangleReplies(() => answer)));
        const call = open(tapped.transport, { fence: false }).tryAcquire("a", { waitUntil });
        await rejectsWithCode(call, "BACKEND", `tryAcquire() when set() returns ${JSON.stringify(answer)}`);
        await cleanedUp();
        await assertFree("a", "after the cleanup");
      }
    },
  );

  scenario("a wait continues with the same token after a malformed reply", async ({ transport, open, assertFree }) => {
    const tapped = createTap(transport, onFirstRequest(mangleReplies(() => "<html>")));
    const lease = await open(tapped.transport).acquire("a", { wait: "1m" });
    equal(await lease.verify(), true, "verify()");
    equal(await lease.release(), true, "release()");
    await assertFree("a", "after the release");
  });

  scenario("a wait that gets only malformed replies fails with a backend error", async ({ transport, open }) => {
    const tapped = createTap(
      transport,
      mangleReplies(() => ["busy"]),
    );
    const locks = open(tapped.transport, { commandTimeout: "1s" });
    await rejectsWithCode(locks.acquire("a", { wait: "200ms" }), "BACKEND", "acquire() with malformed replies");
    tapped.intercept = passThrough;
  });

  scenario("a malformed reply neither extends nor loses a lease", async ({ transport, open, assertTaken }) => {
    const tapped = createTap(transport);
    const lease = await open(tapped.transport, { commandTimeout: "1s" }).acquire("a", { ttl: "20s" });
    const deadline = lease.expiresAt;

    tapped.intercept = async () => "<html>";
    await rejectsWithCode(lease.extend("60s"), "BACKEND", "extend() with malformed replies");
    await rejectsWithCode(lease.verify(), "BACKEND", "verify() with malformed replies");
    ok(Math.abs(lease.expiresAt - deadline) < 1000, "expiresAt changed");
    equal(lease.held, true, "held");

    tapped.intercept = passThrough;
    await assertTaken("a", "after the malformed replies");
    equal(await lease.release(), true, "release()");
  });

  scenario("a release with malformed replies is not reported as successful", async ({ transport, open }) => {
    const tapped = createTap(transport);
    const lease = await open(tapped.transport).acquire("a", { ttl: "1s" });
    tapped.intercept = async () => ["freed"];
    await rejectsWithCode(lease.release(), "BACKEND", "release() with malformed replies");
  });
}
