// Next.js decides from the async context of each `fetch` whether a page is dynamic, and whether the request may be sent.
import { AsyncLocalStorage } from "node:async_hooks";
import { createPatchedFetcher } from "next/dist/server/lib/patch-fetch.js";
import { expect, onTestFinished, test, vi } from "vitest";
import { upstash } from "../../adapters/upstash.ts";
import { createLocks } from "../../src/index.ts";

const DATABASE = "https://next-fetch.example.test";

test("two pages that resume together send their commands in their own contexts", async () => {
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
  const storages = { workAsyncStorage: new AsyncLocalStorage(), workUnitAsyncStorage: new AsyncLocalStorage() };
  vi.stubGlobal("fetch", createPatchedFetcher(respond, storages as never));
  onTestFinished(() => void vi.unstubAllGlobals());

  const locks = createLocks(backend, { fence: false, renew: false });
  const lockIn = (page: string) => currentPage.run(page, async () => (await locks.tryAcquire(page))?.handOver());
  await Promise.allSettled([lockIn("live"), lockIn("report")]);

  expect(backend.pipelines).toBe(false);
  expect(sent).toEqual([
    { page: "live", names: ["lock:live"] },
    { page: "report", names: ["lock:report"] },
  ]);
});
