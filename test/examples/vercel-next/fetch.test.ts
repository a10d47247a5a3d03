// Next.js decides from the async context of each `fetch` whether a page is dynamic, and whether the request may be sent.
import { AsyncLocalStorage } from "node:async_hooks";
import { patchFetch } from "next/dist/server/lib/patch-fetch.js";
import { expect, onTestFinished, test, vi } from "vitest";
import { upstash } from "../../../adapters/upstash.ts";
import { createLocks } from "../../../src/index.ts";
import { faulty } from "../../../src/testing.ts";

const DATABASE = "https://next-fetch.example.test";

const NEXT_PATCH = Symbol.for("next-patch");

/** Lets Next.js patch the global `fetch` until the test ends. */
function patchFetchAsNext(original: typeof fetch): void {
  vi.stubGlobal("fetch", original);
  vi.stubGlobal(NEXT_PATCH, false);
  onTestFinished(() => void vi.unstubAllGlobals());

  patchFetch({ workAsyncStorage: new AsyncLocalStorage(), workUnitAsyncStorage: new AsyncLocalStorage() } as never);
}

function wrapFetch(): void {
  const patched = fetch;
  vi.stubGlobal("fetch", (...request: Parameters<typeof fetch>) => patched(...request));
}

test.for([
  { marks: "both marks", hideMark() {} },
  { marks: "the global mark", hideMark: wrapFetch },
  { marks: "the mark on fetch", hideMark: () => vi.stubGlobal(NEXT_PATCH, false) },
])("two pages that resume together send their commands in their own contexts, given $marks", async ({ hideMark }) => {
  const currentPage = new AsyncLocalStorage<string>();
  const sent: { page: string | undefined; names: unknown }[] = [];
  const realFetch = fetch;
  async function respond(...request: Parameters<typeof fetch>): Promise<Response> {
    const sending = new Request(...request);
    if (!sending.url.startsWith(DATABASE)) return realFetch(...request);

    sent.push({ page: currentPage.getStore(), names: (await sending.text()).match(/lock:\w+/g) });
    return Response.json({ result: "OK" });
  }
  const backend = upstash({ url: DATABASE, token: "local" });
  patchFetchAsNext(respond);
  hideMark();

  const locks = createLocks(backend, { fence: false, renew: false });
  const lockIn = (page: string) => currentPage.run(page, async () => (await locks.tryAcquire(page))?.handOver());
  await Promise.allSettled([lockIn("live"), lockIn("report")]);

  expect(backend.pipelines).toBe(false);
  expect(sent).toEqual([
    { page: "live", names: ["lock:live"] },
    { page: "report", names: ["lock:report"] },
  ]);
});

test.for([
  { kind: "the adapter for holdfast dev", createBackend: () => upstash({ url: "http://127.0.0.1", token: "local" }) },
  { kind: "faulty", createBackend: () => faulty(upstash({ url: DATABASE, token: "local" })) },
])("$kind no longer declares pipelines once Next.js has patched fetch", ({ createBackend }) => {
  const backend = createBackend();
  expect(backend.pipelines).toBe(true);

  patchFetchAsNext(fetch);

  expect(backend.pipelines).toBe(false);
});
