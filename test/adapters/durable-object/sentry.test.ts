// Sentry's Vite plugin wraps every Durable Object by default. Here Sentry reports to a mock.
import type { Miniflare } from "miniflare";
import { afterAll, beforeAll, expect, test } from "vitest";
import { bundleWorker } from "../../support/cloudflare/bundle.ts";
import { QUIET, startWorkerd, workerOptionsFor } from "../../support/cloudflare/workerd.ts";
import { type HttpServer, serveHttp } from "../../support/network/http.ts";
import { storageFolder } from "../../support/servers/storage-folder.ts";

/** The operation that carries a single-flight result, along with the token. */
const RELEASE = "line-release-leaving/1";

let exported = "";
let sentry: HttpServer;
let storage: ReturnType<typeof storageFolder>;
let miniflare: Miniflare;

beforeAll(async () => {
  sentry = await serveHttp(async (_, body, response) => {
    exported += body;
    response.end("{}");
  });

  const contents = await bundleWorker({
    entryPoints: [`${import.meta.dirname}/sentry/worker.ts`],
    external: ["cloudflare:*", "node:*"],
  });
  storage = storageFolder();
  miniflare = startWorkerd({
    ...workerOptionsFor(contents),
    compatibilityFlags: ["nodejs_compat"],
    bindings: { SENTRY_DSN: `${sentry.url.replace("//", "//key@")}/1` },
    durableObjects: { LOCKS: { className: "LocksObject", useSQLite: true } },
    resourcePersistencePath: storage.path,
    ...QUIET,
  });
});

afterAll(async () => {
  await miniflare?.dispose();
  await sentry?.close();
  storage?.remove();
});

async function fetchJson<Body>(path: string): Promise<Body> {
  const response = await miniflare.dispatchFetch(`http://worker${path}`);
  return (await response.json()) as Body;
}

test("Sentry's traces and error reports contain neither a lock token nor a result", async () => {
  const { token, secret } = await fetchJson<{ token: string; secret: string }>("/compute?name=traced");

  await expect.poll(() => exported).toContain(`Reported during http://holdfast/${RELEASE}`);
  await expect.poll(() => exported).toContain(`"url.path":{"value":"/${RELEASE}"`);

  expect(exported).not.toContain(token.split(/[: ]/)[0]);
  expect(exported).not.toContain(secret);
});

test("a result is kept after an alarm that finds Sentry's key", async () => {
  const first = await fetchJson("/compute?name=kept");

  expect(await fetchJson("/alarm?name=kept")).toEqual({ hasSentryKey: true });

  expect(await fetchJson("/compute?name=kept")).toEqual(first);
});
