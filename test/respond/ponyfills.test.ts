import { createRequire } from "node:module";
import { expect, onTestFinished, test } from "vitest";
import { memory } from "../../adapters/memory.ts";
import { createLocks } from "../../src/index.ts";
import { respond } from "../../src/respond.ts";
import { serveHttp } from "../support/network/http.ts";

const require = createRequire(import.meta.url);

async function relayCookies(load: typeof fetch, cookies: string[]): Promise<string[]> {
  const upstream = await serveHttp(async (_request, _body, out) => {
    out.writeHead(200, { "set-cookie": cookies, connection: "close" }).end("ok");
  });
  onTestFinished(() => upstream.close());

  const response = await respond(createLocks(memory()), "login", () => load(upstream.url));
  expect(await response.text()).toBe("ok");
  return response.headers.getSetCookie();
}

test.each([
  ["lists them", "@whatwg-node/node-fetch"],
  ["misses them", "whatwg-node-fetch0.5"],
  ["does not exist", "whatwg-node-fetch0.3"],
  ["is called getAll", "@remix-run/web-fetch"],
])("a ponyfill's cookies stay separate if getSetCookie %s", async (_, packageName) => {
  const cookies = ["session=1; Expires=Wed, 21 Oct 2099 07:28:00 GMT; Path=/", "theme=dark"];

  expect(await relayCookies(require(packageName).fetch, cookies)).toEqual(cookies);
});

test("a cookie that looks like two is not split if the headers can list their cookies", async () => {
  const cookies = ["filter=size=1, color=red"];

  expect(await relayCookies(fetch, cookies)).toEqual(cookies);
  expect(await relayCookies(require("@whatwg-node/node-fetch").fetch, cookies)).toEqual(cookies);
  expect(await relayCookies(require("@remix-run/web-fetch").fetch, cookies)).toEqual(cookies);
});
