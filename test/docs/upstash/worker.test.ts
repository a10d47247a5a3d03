// Runs the Worker from the Upstash page in workerd, exactly as it is written.
import { describe, expect, onTestFinished, test } from "vitest";
import { bundleWithDist } from "../../support/cloudflare/bundle.ts";
import { startWorkerd, workerOf } from "../../support/cloudflare/workerd.ts";
import { root } from "../../support/docs/markdown.ts";
import { findSample } from "../../support/docs/samples.ts";
import { PAGE, startUpstash, WORKER } from "./worker.ts";

const IN_TURNS = ["sync started", "sync finished", "sync started", "sync finished"];

/** The variable that a page's `wrangler dev` command sets. */
function developmentVariablesOf(page: string): Record<string, string> {
  const [, name = "", value = ""] = /--var (\w+):(\w+)/.exec(findSample(page, "wrangler dev")) ?? [];
  return { [name]: value };
}

/** Starts isolates of the Worker, which add to one log. */
async function startIsolates(count: number, bindings: Record<string, string>) {
  const contents = await bundleWithDist({ stdin: { contents: WORKER, loader: "ts", resolveDir: root } });
  const { compatibility_date: date } = JSON.parse(findSample(PAGE, "compatibility_date"));
  const names = Array.from({ length: count }, (_, index) => `isolate-${index}`);
  const log: string[] = [];

  const miniflare = startWorkerd({
    workers: names.map((name) => ({ ...workerOf(contents, date), name, bindings, routes: [`${name}/*`] })),
    handleStructuredLogs: ({ message }) => log.push(message),
  });
  onTestFinished(() => miniflare.dispose());

  async function request(index: number): Promise<string> {
    const response = await miniflare.dispatchFetch(`http://${names[index]}/`);
    return `${response.status} ${await response.text()}`;
  }
  return { log, request };
}

test("the README has the same Worker, configuration and development variable", () => {
  expect(findSample("README.md", "export default")).toBe(WORKER);
  expect(findSample("README.md", "compatibility_date")).toBe(findSample(PAGE, "compatibility_date"));
  expect(developmentVariablesOf("README.md")).toEqual(developmentVariablesOf(PAGE));
});

describe("two requests take turns", () => {
  test("in development, without credentials", async () => {
    const { log, request } = await startIsolates(1, developmentVariablesOf(PAGE));

    expect(await Promise.all([request(0), request(0)])).toEqual(["200 Synced\n", "200 Synced\n"]);
    await expect.poll(() => log).toEqual(IN_TURNS);
  });

  test("in production, although they reach different isolates", async () => {
    const { variables } = await startUpstash();
    const { log, request } = await startIsolates(2, variables);

    expect(await Promise.all([request(0), request(1)])).toEqual(["200 Synced\n", "200 Synced\n"]);
    await expect.poll(() => log).toEqual(IN_TURNS);
  });
});

test.each<[string, Record<string, string>]>([
  ["UPSTASH_REDIS_REST_URL", {}],
  ["UPSTASH_REDIS_REST_URL", { LOCKS_IN_MEMORY: "false" }],
  ["UPSTASH_REDIS_REST_TOKEN", { UPSTASH_REDIS_REST_URL: "https://upstash.invalid" }],
])("a request fails and names %s instead of using memory, given %j", async (missing, bindings) => {
  const { log, request } = await startIsolates(1, bindings);

  expect(await request(0)).toMatch(new RegExp(`^500 .*${missing}`, "s"));
  expect(log).not.toContain("sync started");
});
