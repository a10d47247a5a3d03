// `respond` behind real HTTP servers, and with their own implementations of `Response`.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { createServer, get, type IncomingMessage } from "node:http";
import { createRequire } from "node:module";
import { join } from "node:path";
import { Readable } from "node:stream";
import { buffer, text } from "node:stream/consumers";
import { pipeline } from "node:stream/promises";
import { fileURLToPath } from "node:url";
import * as zlib from "node:zlib";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { memory } from "../../adapters/memory.ts";
import { createLocks } from "../../src/index.ts";
import { respond } from "../../src/respond.ts";
import { bundleWithDist } from "../support/cloudflare/bundle.ts";
import { DIRECT_SOCKET, LATEST_DATE, QUIET, startWorkerd, workerOptionsFor } from "../support/cloudflare/workerd.ts";
import { type HttpServer, serveHttp } from "../support/network/http.ts";
import { BUN } from "../support/processes/executables.ts";
import { handle } from "./chat.ts";

/** Bundles a server that imports from this folder. */
function bundle(contents: string): Promise<string> {
  return bundleWithDist({ stdin: { contents, resolveDir: import.meta.dirname, loader: "ts" }, platform: "neutral" });
}

const WORKER = `
import { handle } from "./chat.ts";
export default { fetch: (request, env, context) => handle(request, context) };`;

const DENO = fileURLToPath(new URL("../package/runtimes/node_modules/deno/deno", import.meta.url));

/** Runs the chat in another runtime, which reads the program from stdin. `serve` must print the port. */
async function serveIn(command: string, args: string[], serve: string): Promise<HttpServer> {
  const program = await bundle(`import { handle } from "./chat.ts"; ${serve}`);
  const env = { ...process.env, NO_COLOR: "1", DENO_NO_UPDATE_CHECK: "1", DO_NOT_TRACK: "1" };
  // Both runtimes log each failed body.
  const child = spawn(command, [...args, "-"], { env, stdio: ["pipe", "pipe", "ignore"] });
  const exited = once(child, "exit");
  child.stdin.end(program);
  const [port] = await once(child.stdout, "data");
  return { url: `http://127.0.0.1:${Number(port)}`, close: async () => void (child.kill() && (await exited)) };
}

const LOCAL = 'hostname: "127.0.0.1", port: 0';

const SERVERS: Record<string, () => Promise<HttpServer>> = {
  "Node.js": () =>
    serveHttp(async (request, _body, out) => {
      const { status, headers, body } = await handle(new Request(`http://localhost${request.url}`));
      out.writeHead(status, [...headers].flat());
      await pipeline(body ? Readable.fromWeb(body as never) : [], out);
    }),
  Bun: () => serveIn(BUN, ["run"], `console.log(Bun.serve({ ${LOCAL}, fetch: (request) => handle(request) }).port)`),
  Deno: () =>
    serveIn(
      DENO,
      ["run", "--allow-net=127.0.0.1", "--no-config", "--no-lock"],
      `Deno.serve({ ${LOCAL}, onListen: ({ port }) => console.log(port) }, (request) => handle(request))`,
    ),
  async workerd() {
    const miniflare = startWorkerd({
      ...workerOptionsFor(await bundle(WORKER), LATEST_DATE),
      ...DIRECT_SOCKET,
      // workerd logs each failed body.
      ...QUIET,
    });
    return { url: (await miniflare.unsafeGetDirectURL()).origin, close: () => miniflare.dispose() };
  },
};

/** The compressor and the decompressor for each encoding. */
const ENCODINGS = {
  gzip: [zlib.createGzip, zlib.createGunzip],
  br: [zlib.createBrotliCompress, zlib.createBrotliDecompress],
  deflate: [zlib.createDeflate, zlib.createInflate],
  zstd: [zlib.createZstdCompress, zlib.createZstdDecompress],
} as const;
type Encoding = keyof typeof ENCODINGS;

describe.for(Object.entries(SERVERS))("%s", ([runtime, start]) => {
  let server: HttpServer;
  beforeAll(async () => {
    server = await start();
  });
  afterAll(() => server?.close());

  async function open(path: string): Promise<IncomingMessage> {
    // A reset connection fails the request as well as its response.
    const request = get(server.url + path, { agent: false }).on("error", () => {});
    return (await once(request, "response"))[0];
  }
  const send = async (path: string) => text(await open(path));
  const state = async (chat: string) => JSON.parse(await send(`/state/${chat}`));

  test("a second turn is refused during the stream, and the lock is free when the client sees the end", async () => {
    const response = await open("/turn/a");
    expect(response.headers["content-length"]).toBeUndefined();
    expect(await send("/turn/a")).toBe("Busy");
    const [reply] = await Promise.all([text(response), send("/finish/a")]);
    expect([reply, await state("a")]).toEqual(["Hello world", { held: false, savedUnderLock: true }]);
  });

  test("after a disconnect, a long turn is saved under the lock and the lock is released", async () => {
    const response = await open("/turn/b");
    response.socket.resetAndDestroy();
    await expect(text(response)).rejects.toThrow();
    expect(await send("/turn/b")).toBe("Busy");
    await send("/ramble/b");
    // Cloudflare stops a Worker 30 seconds after the disconnect.
    await expect
      .poll(async () => (await state("b")).held, { message: "the lock is not released", timeout: 25_000 })
      .toBeFalsy();
    expect(await state("b")).toEqual({ held: false, savedUnderLock: true });
  });

  test("a disconnect starts the drain, so an endless body releases its lock", async () => {
    const response = await open("/ticks/c");
    response.on("error", () => {}).socket.resetAndDestroy();
    // A client that has merely stopped reading would hold the lock for 30 seconds.
    await expect
      .poll(async () => (await state("c")).held, { message: "the lock is not released", timeout: 25_000 })
      .toBeFalsy();
  });

  test.for(Object.keys(ENCODINGS) as Encoding[])("a proxied %s reply is readable, and streams", async (encoding) => {
    const compressor = ENCODINGS[encoding][0]();
    const upstream = createServer((_, out) => {
      compressor.pipe(out.writeHead(200, { "content-encoding": encoding, "content-type": "text/event-stream" }));
      compressor.write("Hello");
      compressor.flush();
    });
    await once(upstream.listen(0, "127.0.0.1"), "listening");
    onTestFinished(() => void upstream.close().closeAllConnections());
    const response = await open(`/proxy/${encoding}?port=${Object(upstream.address()).port}`);
    const decompressor = ENCODINGS[response.headers["content-encoding"] as Encoding]?.[1]();
    let reply = "";
    for await (const chunk of decompressor ? response.pipe(decompressor) : response) {
      reply += chunk;
      if (reply === "Hello") compressor.end(" world");
    }
    expect(reply).toBe("Hello world");
  });

  /** Proxies a Brotli reply, and resolves to whether the client's header says how its body is encoded. */
  async function isBrotliReadable(query: string): Promise<boolean> {
    const upstream = await serveHttp(async (_request, _body, out) => {
      out.writeHead(200, { "content-encoding": "br" }).end(zlib.brotliCompressSync("Hello"));
    });
    onTestFinished(() => upstream.close());

    const response = await open(`/proxy/brotli?port=${new URL(upstream.url).port}&${query}`);
    const body = await buffer(response);
    const isCompressed = body.toString() !== "Hello";
    if (isCompressed) expect(zlib.brotliDecompressSync(body).toString()).toBe("Hello");
    return isCompressed === (response.headers["content-encoding"] === "br");
  }

  if (runtime === "Bun" || runtime === "workerd") {
    test("a Brotli reply that fetch has not decoded is readable only if the callback copies it", async () => {
      expect(await isBrotliReadable("undecoded")).toBe(false);
      expect(await isBrotliReadable("undecoded&copied")).toBe(true);
    });
  }

  test("a copy of a decoded Brotli reply is readable only if the runtime corrects it", async () => {
    expect(await isBrotliReadable("copied")).toBe(runtime === "workerd");
  });

  test.for([
    ["a failed body", "fail", "The model failed"],
    ["a lost lock", "lose", "Lost lock"],
  ])("%s fails the client's stream", async ([, ending = "", message = ""]) => {
    const response = await open(`/turn/${ending}`);
    const [reply] = await Promise.all([text(response).catch(({ code }) => code), send(`/${ending}/${ending}`)]);
    expect(reply).toBe("ECONNRESET");
    expect(await state(ending)).toEqual({ held: false });
    expect(await send(`/read/${ending}`)).toContain(message);
  });
});

const COOKIES = ["session=1", "theme=dark"];

async function startHonoServer(packageName: string): Promise<HttpServer> {
  const program = join(import.meta.dirname, "hono-server.ts");
  const child = spawn(process.execPath, [program, packageName], { stdio: ["ignore", "pipe", "inherit"] });
  const exited = once(child, "exit");

  const [port] = await once(child.stdout, "data");
  return { url: `http://127.0.0.1:${Number(port)}`, close: async () => void (child.kill() && (await exited)) };
}

describe.for(["hono-node-server1", "hono-node-server2.0", "@hono/node-server"])("%s", (packageName) => {
  let server: HttpServer;
  beforeAll(async () => {
    server = await startHonoServer(packageName);
  });
  afterAll(() => server?.close());

  async function request(path: string) {
    const response = await fetch(server.url + path, { redirect: "manual", headers: { connection: "close" } });
    const { status, headers } = response;
    return { status, ...Object.fromEntries(headers), cookies: headers.getSetCookie(), body: await response.text() };
  }

  test("a fetched response is passed on", async () => {
    const upstream = await serveHttp(async (_request, _body, out) => {
      out.writeHead(202, { "content-type": "text/csv", "set-cookie": COOKIES }).end("a,b");
    });
    onTestFinished(() => upstream.close());

    const response = await request(`/fetched?from=${upstream.url}`);

    expect(response).toMatchObject({ status: 202, "content-type": "text/csv", cookies: COOKIES, body: "a,b" });
  });

  test("appended cookies are kept", async () => {
    expect(await request("/cookies")).toMatchObject({ status: 200, cookies: COOKIES, body: "Welcome" });
  });

  test("a response without a body keeps its cookies", async () => {
    expect(await request("/redirect")).toMatchObject({ status: 303, location: "/home", cookies: COOKIES });
  });

  test("a changed Cache-Control is kept", async () => {
    expect(await request("/private")).toMatchObject({ status: 201, "cache-control": "private", body: "Balance" });
  });

  test("a complete body is sent with its length", async () => {
    expect(await request("/cookies")).toMatchObject({ "content-length": "7", body: "Welcome" });
  });

  test("a Blob keeps its type", async () => {
    expect(await request("/blob")).toMatchObject({ "content-type": "text/csv", body: "a,b" });
  });
});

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
