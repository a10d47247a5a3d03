/** Next.js code that only the tests need. */
import { addFiles } from "./next-samples.ts";

/** Requests `SHOP_URL` under a lock, with the function that `call` names. */
const CALL = `// app/call.ts
import { respond } from "holdfast/respond";
import { singleFlight } from "holdfast/single-flight";
import { getLocks } from "./locks";
export async function locked(call: string | null): Promise<Response> {
  const work = async () => (await fetch(process.env.SHOP_URL + "/" + call, { method: "POST" })).text();
  if (call === "request") return new Response(await getLocks().request(call, work));
  if (call === "singleFlight") return new Response(await singleFlight(getLocks(), call, { keep: "1m" }, work));
  const start = async (controller: ReadableStreamDefaultController) => {
    controller.enqueue(new TextEncoder().encode(await work()));
    controller.close();
  };
  return respond(getLocks(), "respond", () => new Response(new ReadableStream({ start })));
}`;

const PAGE = `// app/page/page.tsx
import { connection } from "next/server";
import { Suspense } from "react";
import { locked } from "../call";
type Props = { searchParams: Promise<{ call: string }> };
async function Result({ searchParams }: Props) {
  await connection();
  return <p>{await (await locked((await searchParams).call)).text()}</p>;
}
export default function Page({ searchParams }: Props) {
  return <Suspense><Result searchParams={searchParams} /></Suspense>;
}`;

const ROUTE = `// app/route/route.ts
import type { NextRequest } from "next/server";
import { locked } from "../call";
export const GET = (request: NextRequest) => locked(request.nextUrl.searchParams.get("call"));`;

const MIDDLEWARE = `// middleware.ts
import type { NextRequest } from "next/server";
import { locked } from "./app/call";
export const config = { matcher: "/middleware" };
export const middleware = (request: NextRequest) => locked(request.nextUrl.searchParams.get("call"));`;

const GLOBAL_REPORT = `// app/global/report.ts
import { singleFlight } from "holdfast/single-flight";
import { connection } from "next/server";
import { buildReport } from "../shop";
import { getLocks } from "./locks";
export async function report(): Promise<string> {
  await connection();
  return singleFlight(getLocks(), "global", { keep: "1m" }, buildReport);
}`;

const GLOBAL_PAGE = `// app/global/page/page.tsx
import { Suspense } from "react";
import { report } from "../report";
export default function Page() {
  return <Suspense>{report()}</Suspense>;
}`;

const GLOBAL_LOCKS = `// app/global/locks.ts
import { createLocks, type Locks } from "holdfast";
import { ioredis } from "holdfast/ioredis";
import { Redis } from "ioredis";
const cache = globalThis as { redisLocks?: Locks };
export const getLocks = () => (cache.redisLocks ??= createLocks(ioredis(new Redis(process.env.REDIS_URL as string))));`;

const GLOBAL_ROUTE = `// app/global/route/route.ts
import { report } from "../report";
export const GET = async () => new Response(await report());`;

/** Streams the reply of `CHAT_URL` under a lock, and records the end of the body in Redis. */
const STREAM = `// app/stream/route.ts
import { Redis } from "@upstash/redis";
import { respond } from "holdfast/respond";
import { getLocks } from "../../lib/locks";
export async function POST(request: Request): Promise<Response> {
  const message = await request.text();
  const redis = Redis.fromEnv();
  return respond(getLocks(), "stream", { ifAvailable: true }, async (lease) => {
    if (!lease) return new Response(null, { status: 409 });
    const { body } = await fetch(process.env.CHAT_URL as string, { method: "POST", signal: lease.signal });
    const flush = async () => void (await redis.rpush("finished", message));
    return new Response(body?.pipeThrough(new TransformStream({ flush })));
  });
}`;

/** Every result is stale immediately. */
const PRODUCT = `// app/product/[id]/route.ts
import { cached } from "holdfast/single-flight";
import { notFound } from "next/navigation";
import { getLocks } from "../../locks";
export async function GET(_request: Request, { params }: { params: Promise<{ id: string }> }): Promise<Response> {
  const { id } = await params;
  const product = await cached(getLocks(), "product:" + id, { keep: "0ms", stale: "1h" }, async () => {
    const response = await fetch(process.env.SHOP_URL + "/" + id, { method: "POST" });
    return response.ok ? response.text() : notFound();
  });
  return new Response(product);
}`;

/** Adds a page, route handlers and middleware that lock, including two that use `globalThis`. */
export function addEntryPoints(folder: string): void {
  addFiles(folder, [CALL, PAGE, ROUTE, MIDDLEWARE, GLOBAL_LOCKS, GLOBAL_REPORT, GLOBAL_PAGE, GLOBAL_ROUTE, STREAM]);
  addFiles(folder, [PRODUCT]);
}

/** Holds a lock for longer than its TTL, and counts the requests that it passes to Next.js's `fetch`. */
const CACHED = `// app/cached/route.ts
import { createLocks } from "holdfast";
import { upstash } from "holdfast/upstash";
import { connection } from "next/server";
export const fetchCache = "force-cache";
export async function GET(): Promise<Response> {
  await connection();
  let sent = 0;
  const locks = createLocks(upstash({
    url: process.env.UPSTASH_REDIS_REST_URL as string,
    token: process.env.UPSTASH_REDIS_REST_TOKEN as string,
    fetch: (url, init) => (sent++, fetch(url, init)),
  }));
  const times = await locks.request("cached", { ttl: "3s", wait: "1m" }, async () => {
    const began = Date.now();
    await (await fetch(process.env.SHOP_URL as string)).text();
    await new Promise((resolve) => setTimeout(resolve, 5500));
    return { began, ended: Date.now() };
  });
  return Response.json({ ...times, sent });
}`;

/** What docs/platforms/nextjs.md advises for a page with `revalidate`. */
const REVALIDATED_PAGE = `// app/cached-report/page.tsx
import { cached } from "holdfast/single-flight";
import { unstable_cache } from "next/cache";
import { getLocks } from "../locks";
import { buildReport } from "../shop";
export const revalidate = 60;
const build = () => buildReport({ signal: AbortSignal.timeout(30_000) });
const compute = () => cached(getLocks(), "cached-report", { keep: "1m" }, build);
const getReport = unstable_cache(compute, ["report"], { revalidate });
export default async function Page() {
  return <p>{await getReport()}</p>;
}`;

/** A copy of that page which is only rendered on demand, and gets its report with this expression. */
function createOnDemandPage(folder: string, report: string): string {
  const page = REVALIDATED_PAGE.replace("app/cached-report", `app/${folder}/[id]`).replaceAll('"../', '"../../');
  return `${page.replace("await getReport()", report).replace('["report"]', `["${folder}"]`)}
export const generateStaticParams = () => [];`;
}

/** Turns `cacheComponents` off, and adds pages with `revalidate` and a route in which Next.js caches every `fetch`. */
export function addCachedRoutes(folder: string): void {
  const config = "// next.config.mjs\nexport default { experimental: { agentUpgrade: false } };";
  const onDemand = [createOnDemandPage("wrapped", "await getReport()"), createOnDemandPage("bare", "await compute()")];
  addFiles(folder, [config, CACHED, REVALIDATED_PAGE, ...onDemand]);
}
