/**
 * Serves each response through `respond` on the version of @hono/node-server in its argument, and prints its port. It
 * needs its own process, because that server replaces the global `Response`.
 */
import type { AddressInfo } from "node:net";
import { memory } from "../../adapters/memory.ts";
import { createLocks } from "../../src/index.ts";
import { respond } from "../../src/respond.ts";

const { serve } = await import(process.argv[2] as string);
const locks = createLocks(memory());

function withCookies(response: Response): Response {
  response.headers.append("set-cookie", "session=1");
  response.headers.append("set-cookie", "theme=dark");
  return response;
}

function createPrivateResponse(): Response {
  const response = new Response("Balance", { status: 201, headers: { "cache-control": "public" } });
  response.headers.set("cache-control", "private");
  return response;
}

const RESPONSES: Record<string, (url: URL) => Response | Promise<Response>> = {
  "/fetched": ({ searchParams }) => fetch(searchParams.get("from") as string),
  "/cookies": () => withCookies(new Response("Welcome")),
  "/redirect": () => withCookies(new Response(null, { status: 303, headers: { location: "/home" } })),
  "/private": createPrivateResponse,
  "/blob": () => new Response(new Blob(["a,b"], { type: "text/csv" })),
};

function handleRequest(request: Request): Promise<Response> {
  const url = new URL(request.url);
  return respond(locks, "a", () => RESPONSES[url.pathname]?.(url) ?? new Response(null, { status: 404 }));
}

serve({ fetch: handleRequest, hostname: "127.0.0.1", port: 0 }, ({ port }: AddressInfo) => console.log(String(port)));
