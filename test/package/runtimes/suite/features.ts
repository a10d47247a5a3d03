import { createLocks, type Locks } from "holdfast";
import { memory } from "holdfast/memory";
import { upstash } from "holdfast/upstash";
import { lockManager } from "holdfast/web-locks";
import { equal, ok, refusal } from "./check.ts";
import type { Feature, Place } from "./place.ts";

export type Using = typeof import("./using.ts");
type Add = (name: string, fn: () => Promise<void>) => void;

/** What this runtime has is used, and what it lacks is seen to be missing, and not to be missed. */
export function features(add: Add, place: Place, using: () => Promise<Using>): void {
  const has = (feature: Feature) => !place.lacks.includes(feature);

  function test(name: string, run: (locks: Locks) => Promise<void>): void {
    add(name, async () => {
      const locks = createLocks(memory(), { wait: "10s" });
      await run(locks).finally(() => locks.close());
    });
  }

  if (has("await using")) {
    test("await using releases", async (locks) => {
      const lease = await (await using()).hold(locks.acquire("a"));
      equal(lease.held, false, "held at the end of the block");
      equal((await locks.query("a")).held, false, "held in the store");
    });
  } else {
    test("await using is a syntax error, and Symbol.asyncDispose releases", async (locks) => {
      const error = await refusal(using, "importing the syntax");
      ok(error instanceof SyntaxError, `it is a ${error.name}`);
      const lease = await locks.acquire("a");
      await lease[Symbol.asyncDispose]();
      equal((await locks.query("a")).held, false, "held in the store");
    });
  }

  test(`a signal abandons a wait, ${has("AbortSignal.any") ? "with" : "without"} AbortSignal.any`, async (locks) => {
    equal("any" in AbortSignal, has("AbortSignal.any"), "whether AbortSignal.any is there");
    const holder = await locks.acquire("a");
    const controller = new AbortController();
    const waiting = refusal(() => locks.acquire("a", { signal: controller.signal }), "acquire()");
    controller.abort("enough");
    equal(await waiting, "enough", "what the wait rejects with");
    equal(await holder.release(), true, "release()");
  });

  test(`leases are had ${has("Promise.withResolvers") ? "with" : "without"} Promise.withResolvers`, async (locks) => {
    equal("withResolvers" in Promise, has("Promise.withResolvers"), "whether Promise.withResolvers is there");
    equal(await locks.request("a", async (lease) => lease.verify()), true, "verify()");
  });

  test("web locks are the platform's: its exceptions, too", async (locks) => {
    const manager = lockManager(locks);
    equal(await manager.request("a", (lock) => lock?.name), "a", "the name of the lock");
    const error = await refusal(() => manager.request("-a", () => {}), "a reserved name");
    ok(error instanceof DOMException && error.name === "NotSupportedError", `it is ${error}`);
    const lost = await refusal(() => manager.request("a", () => locks.forceRelease("a")), "a lost lock");
    ok(lost.name === "AbortError" && lost.cause instanceof Error, `it is ${lost}`);
  });

  test(has("TCP") ? "there is TCP" : "there is no TCP, and importing it is refused", async () => {
    // Named by a variable, so that no bundler looks for it.
    const net = "node:net";
    if (has("TCP")) equal(typeof (await import(net)).connect, "function", "connect of node:net");
    else ok((await refusal(() => import(net), "import of node:net")) instanceof Error, "it is no error");
  });

  test(`REST asks for no cache ${has("fetch's cache option") ? "by" : "without"} fetch's option`, async () => {
    equal("cache" in Request.prototype, has("fetch's cache option"), "whether requests have the option");
    const seen: (string | undefined)[] = [];
    const spy: typeof fetch = async (url, init) => {
      seen.push(init?.cache);
      return new Response(JSON.stringify({ result: new Request(url, init) && "OK" }));
    };
    await upstash({ url: "https://example.com", token: "secret", fetch: spy }).set("a", "b", { nx: true, px: 1 });
    equal(seen.join(), has("fetch's cache option") ? "no-store" : "", "the option that was sent");
  });

  if (!has("Node's globals")) {
    test("Node's globals are missing, and not missed", async () => {
      const there = ["process", "Buffer", "require", "setImmediate", "global"].filter((name) => name in globalThis);
      equal(there.join(), "", "which are there");
    });
  }

  if (!has("eval")) {
    test("code from text is refused, and not needed", async () => {
      const error = await refusal(() => new Function("return 1"), "new Function");
      ok(error instanceof Error, `it is ${error}`);
    });
  }
}
