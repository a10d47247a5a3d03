import { createLocks, type Locks } from "holdfast";
import { memory } from "holdfast/memory";
import { upstash } from "holdfast/upstash";
import { lockManager } from "holdfast/web-locks";
import { equal, ok, refusal } from "./check.ts";
import type { Feature, Place } from "./environment.ts";

export type Using = typeof import("./using.ts");
type Add = (name: string, fn: () => Promise<void>) => void;

/** Checks that the library uses the features that a runtime has, and works without those that it is known to lack. */
export function features(add: Add, place: Place, using: () => Promise<Using>): void {
  const has = (feature: Feature) => !place.lacks.includes(feature);

  function test(name: string, run: (locks: Locks) => Promise<void>): void {
    add(name, async () => {
      const locks = createLocks(memory(), { wait: "10s" });
      await run(locks).finally(() => locks.close());
    });
  }

  test("await using releases the lock", async (locks) => {
    const lease = await (await using()).hold(locks.acquire("a"));
    equal(lease.held, false, "held at the end of the block");
    equal((await locks.query("a")).held, false, "held in the store");
  });

  test(`a signal aborts a wait ${has("AbortSignal.any") ? "with" : "without"} AbortSignal.any`, async (locks) => {
    equal("any" in AbortSignal, has("AbortSignal.any"), "whether AbortSignal.any is there");
    const holder = await locks.acquire("a");
    const controller = new AbortController();
    const waiting = refusal(() => locks.acquire("a", { signal: controller.signal }), "acquire()");
    controller.abort("enough");
    equal(await waiting, "enough", "what the wait rejects with");
    equal(await holder.release(), true, "release()");
  });

  test("skipIfHeld does not run the callback while the lock is held", async (locks) => {
    const skipping = () => locks.request("a", { skipIfHeld: true }, () => "ran");
    equal(await locks.request("a", skipping), undefined, "the result while it is held");
    equal(await skipping(), "ran", "the result once it is free");
  });

  test("the Web Locks API throws the platform's own exceptions", async (locks) => {
    const manager = lockManager(locks);
    equal(await manager.request("a", (lock) => lock?.name), "a", "the name of the lock");
    const error = await refusal(() => manager.request("-a", () => {}), "a reserved name");
    ok(error instanceof DOMException && error.name === "NotSupportedError", `it is ${error}`);
    const lost = await refusal(() => manager.request("a", () => locks.forceRelease("a")), "a lost lock");
    ok(lost.name === "AbortError" && lost.cause instanceof Error, `it is ${lost}`);
  });

  test(has("TCP") ? "node:net is available" : "importing node:net fails", async () => {
    // Use a variable, so that bundlers do not try to resolve it.
    const net = "node:net";
    if (has("TCP")) equal(typeof (await import(net)).connect, "function", "connect of node:net");
    else ok((await refusal(() => import(net), "import of node:net")) instanceof Error, "it is no error");
  });

  test(`REST requests ${has("fetch's cache option") ? "set" : "omit"} fetch's cache option`, async () => {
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
    test("the library works without the Node.js globals", async () => {
      const there = ["process", "Buffer", "require", "setImmediate", "global"].filter((name) => name in globalThis);
      equal(there.join(), "", "which are there");
    });
  }

  if (!has("eval")) {
    test("the library works where eval is forbidden", async () => {
      const error = await refusal(() => new Function("return 1"), "new Function");
      ok(error instanceof Error, `it is ${error}`);
    });
  }
}
