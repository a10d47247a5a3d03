// Loading the library in an edge runtime: what it touches, and which runtime it detects.
import { readFileSync } from "node:fs";
import { constants, createContext, runInContext } from "node:vm";
import { EdgeRuntime } from "edge-runtime";
import { expect, onTestFinished, test } from "vitest";
import { bundleWorker } from "../support/cloudflare/bundle.ts";
import { startWorkerd, WITHOUT_NODE, workerOptionsFor } from "../support/cloudflare/workerd.ts";
import { root } from "../support/docs/markdown.ts";
import { bundle } from "./support/bundle.ts";
import { answerOf } from "./support/isolate.ts";

const { exports } = JSON.parse(readFileSync(new URL("../../package.json", import.meta.url), "utf8"));
const entries = Object.keys(exports)
  .filter((subpath) => subpath !== "./package.json")
  .map((subpath) => subpath.replace(/^\./, "holdfast"));

/** The calls that a Worker may make at module scope, before any request exists. */
const FACTORIES = `
import { createLocks, isLockError, LockError } from "holdfast";
import { upstash } from "holdfast/upstash";
import { subscribe } from "holdfast/upstash-subscribe";
import { memory } from "holdfast/memory";
import { command } from "holdfast/command";
import { database } from "holdfast/database";
import { durableObject } from "holdfast/durable-object";
const rest = { url: "https://example.upstash.io", token: "secret" };
const options = { ttl: "1m", wait: "5s", owner: undefined, retry: { min: 10 }, waitUntil: () => {}, onEvent: () => {} };
const overRest = createLocks(upstash({ ...rest, subscribe }), options);
createLocks(upstash.fromEnv({ UPSTASH_REDIS_REST_URL: rest.url, UPSTASH_REDIS_REST_TOKEN: rest.token }));
createLocks(command(async () => "OK"));
createLocks(database({ prepare() {}, batch() {} }));
createLocks(database({ query() {}, Client() {} }));
createLocks(durableObject({ idFromName() {}, get() {} }));
const locks = createLocks(memory(), options).withOptions({ fence: false });
const guarded = locks.wrap(async () => "done", { name: (id) => "job:" + id });
globalThis.found = [typeof overRest.request, typeof guarded, isLockError(new Error()), new LockError("A", "b").code];
`;

const IMPORTS = entries
  .map((entry, at) => `import * as entry${at} from "${entry}"; globalThis.names = Object.keys(entry${at});`)
  .join("\n");

const ALL = IMPORTS + FACTORIES;

const FORBIDDEN =
  "setTimeout setInterval setImmediate clearTimeout clearInterval queueMicrotask scheduler crypto performance " +
  "AbortController AbortSignal fetch Request Response Headers Event EventTarget MessageChannel process Buffer " +
  "require module global eval Function navigator window document";

/** Creates a realm in which accessing any forbidden global throws. */
function forbidding(): { found?: unknown[] } {
  // An ordinary context swallows the errors of the getters below.
  const realm = createContext(constants.DONT_CONTEXTIFY);
  // These are not part of the language, but every runtime has them and they are harmless.
  Object.assign(realm, { TextEncoder, URL });
  runInContext(
    `for (const name of ${JSON.stringify(FORBIDDEN.split(" "))}) {
       Object.defineProperty(globalThis, name, { configurable: true, get() { throw new Error(name + " was touched at import"); } });
     }
     Math.random = () => { throw new Error("Math.random was called at import"); };
     // croner computes a constant with Date.UTC, which reads no clock.
     const readClock = function () { throw new Error("The clock was read at import"); };
     Date = Object.assign(readClock, { UTC: Date.UTC, now: readClock });`,
    realm,
  );
  return realm;
}

test("imports and factories touch nothing that Workers forbid at import or that only some runtimes have", async () => {
  const realm = forbidding();
  // `createLocks` looks for a Worker's `navigator`, but does without one.
  runInContext(await bundle(`${IMPORTS}delete globalThis.navigator;${FACTORIES}`, { format: "iife" }), realm);
  expect(realm.found).toHaveLength(4);
  // Check that the realm detects forbidden access.
  for (const code of ["new AbortController()", "Date.now()", "new Date()", "Math.random()", "typeof process"]) {
    expect(() => runInContext(code, forbidding())).toThrow("at import");
  }
});

test("workerd starts with all imports and factories at global scope, but not with a forbidden call there", async () => {
  const program = await bundle(`${ALL}export default { fetch: () => Response.json(found) };`);
  expect(await answerOf({ "index.mjs": program })).toHaveLength(4);
  const refused = 'crypto.randomUUID();\nexport default { fetch: () => Response.json("") };';
  await expect(answerOf({ "index.mjs": refused })).rejects.toThrow("failed to start");
});

/** Only workerd gets a Worker's defaults. */
const IMPORT_DETECTION = 'import { isWorkerd } from "./src/core/workerd.ts";';

test.each([{ flags: WITHOUT_NODE }, { flags: ["nodejs_compat"] }])(
  "workerd is detected with $flags",
  async ({ flags }) => {
    const contents = `${IMPORT_DETECTION} export default { fetch: () => Response.json(isWorkerd()) };`;
    const code = await bundleWorker({ stdin: { contents, resolveDir: root } });
    const miniflare = startWorkerd({ ...workerOptionsFor(code), compatibilityFlags: flags });
    onTestFinished(() => miniflare.dispose());

    const response = await miniflare.dispatchFetch("http://worker/");

    expect(await response.json()).toBe(true);
  },
);

test("Vercel's Edge runtime does not count as workerd", async () => {
  const contents = `${IMPORT_DETECTION} globalThis.answer = isWorkerd();`;
  const initialCode = await bundleWorker({ stdin: { contents, resolveDir: root }, format: "iife" });

  expect(new EdgeRuntime({ initialCode }).evaluate("answer")).toBe(false);
});
