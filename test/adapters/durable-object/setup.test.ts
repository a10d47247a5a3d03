import type { Miniflare } from "miniflare";
import { expect, onTestFinished, test } from "vitest";
import { SETUP_INSTRUCTIONS } from "../../../adapters/durable-object/advice.ts";
import { durableObject, type LocksNamespace } from "../../../adapters/durable-object.ts";
import { createLocks } from "../../../src/index.ts";
import { type Declaration, LOCKS_WORKER, startWorker } from "../../support/cloudflare/durable-object.ts";
import type { Answer } from "../../support/cloudflare/entries/locks.ts";
import { findSample } from "../../support/docs/samples.ts";
import { WORKERS_PAGE } from "../../support/docs/walkthroughs.ts";
import { storageFolder } from "../../support/servers/storage-folder.ts";

/** The two ways to declare the class. Wrangler rejects a configuration that uses both. */
const BOTH = [
  /your wrangler configuration, in wrangler\.jsonc.*"exports".*"new_sqlite_classes".*in wrangler\.toml/s,
  /\[exports\.LocksObject]\ntype = "durable-object"\nstorage = "sqlite"/,
  /new_sqlite_classes = \["LocksObject"]/,
];

/** A project from `cf init` ignores Wrangler's files, so its advice has to come before theirs. */
const CF_FIRST = /cloudflare\.config\.ts, see .*\/cf\.md.*wrangler\.jsonc/s;

async function messageFrom(miniflare: Miniflare, wait: number): Promise<string> {
  const order = { do: "acquire", name: "a", options: { wait } };
  const response = await miniflare.dispatchFetch("http://worker/", { method: "POST", body: JSON.stringify(order) });
  return ((await response.json()) as Answer).error?.message ?? "";
}

/** Returns the error message that a caller gets in a Worker with this class declaration. */
async function messageWith(durableObject: Declaration, wait = 0): Promise<string> {
  const storage = storageFolder();
  const miniflare = await startWorker(LOCKS_WORKER, { storage: storage.path, durableObject });
  try {
    return await messageFrom(miniflare, wait);
  } finally {
    await miniflare.dispose();
    storage.remove();
  }
}

test("without a binding the error says what to add to the configuration, and what to export", () => {
  const without = () => durableObject(undefined as unknown as LocksNamespace);
  for (const part of [...BOTH, /class_name = "LocksObject"/, /export \{ LocksObject } from "holdfast\/durable-object"/])
    expect(without).toThrow(part);
  expect(without).toThrow(CF_FIRST);
});

test("the error contains the documented configuration in both formats", () => {
  const blocks = [findSample(WORKERS_PAGE, '"durable_objects"'), findSample(WORKERS_PAGE, "[[durable_objects")];
  // The page wraps long lines.
  const compact = (text: string) => text.replace(/\s+/g, " ").trim();
  for (const code of blocks) expect(compact(SETUP_INSTRUCTIONS)).toContain(compact(code));
  expect(() => durableObject(undefined as never)).toThrow(SETUP_INSTRUCTIONS);
});

test("a stub in place of the binding fails the wait immediately, and the error names the binding", async () => {
  const storage = storageFolder();
  const miniflare = await startWorker(new URL("entries/stub.ts", import.meta.url), { storage: storage.path });
  onTestFinished(() => miniflare.dispose().then(storage.remove));

  const response = await miniflare.dispatchFetch("http://worker/");
  expect(await response.text()).toMatch(/Pass the binding.*env\.LOCKS/);
});

test("if the script_name Worker is not running, the wait fails immediately and the error names that Worker", async () => {
  const message = await messageWith({ className: "LocksObject", useSQLite: true, scriptName: "shop-locks" }, 600_000);
  expect(message).toMatch(/Worker "shop-locks" not found.*script_name/);
  expect(message).toMatch(/"worker" in cloudflare\.config\.ts.*cf dev/);
});

test.each([
  ["Bad gateway", "Bad gateway"],
  ["", "HTTP 502"],
])("a platform response with the body %j is reported as %j", async (body, reason) => {
  const fetch = async () => new Response(body, { status: 502 });
  const transport = durableObject({ idFromName: (name) => ({ name }), get: () => ({ fetch }) });
  const error = await transport.set("a", "token", { nx: true, px: 1000 }).catch((thrown) => thrown);
  expect(error).toMatchObject({ message: reason });
  // The object may have executed the request.
  expect(error).not.toHaveProperty("definitive");
});

test("if the class is declared without SQLite, the error says what to declare instead", async () => {
  const message = await messageWith({ className: "LocksObject", useSQLite: false });
  for (const part of [...BOTH, CF_FIRST]) expect(message).toMatch(part);
});

test("if the storage has no SQLite underneath, the error says what to declare instead", async () => {
  const miniflare = await startWorker(LOCKS_WORKER, { durableObject: { className: "LocksObject", useSQLite: false } });
  onTestFinished(() => miniflare.dispose());

  const message = await messageFrom(miniflare, 0);

  for (const part of [/not backed by SQL/, ...BOTH, CF_FIRST]) expect(message).toMatch(part);
});

test("if the Worker does not export the class, the error says what to add", async () => {
  const message = await messageWith({ className: "Missing", useSQLite: true });
  for (const part of [...BOTH, CF_FIRST, /export \{ LocksObject }/]) expect(message).toMatch(part);
});

test("module-level locks created from the cloudflare:workers exports work in every request", async () => {
  const storage = storageFolder();
  const miniflare = await startWorker(new URL("entries/imported.ts", import.meta.url), { storage: storage.path });
  try {
    for (let i = 0; i < 3; i++) expect(await (await miniflare.dispatchFetch("http://worker/")).json()).toBe(true);
  } finally {
    await miniflare.dispose();
    storage.remove();
  }
});

test("when the free plan's quota is exhausted (mocked), a call fails immediately and says when it resets", async () => {
  const used = new Error("Exceeded allowed volume of requests in Durable Objects free tier.");
  const binding: LocksNamespace = {
    idFromName: (name) => ({ name }),
    get: () => ({ fetch: () => Promise.reject(used) }),
  };
  const call = createLocks(durableObject(binding), { wait: "10m" }).acquire("a");
  await expect(call).rejects.toThrow(/free tier.*midnight UTC.*paid plan/);
});
