import { spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { type HttpServer, serveHttp } from "../support/network/http.ts";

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
