/** A chat server for any runtime. Each turn streams one word, and then waits until the test tells it how to end. */
import { createLocks } from "holdfast";
import { memory } from "holdfast/memory";
import { respond } from "holdfast/respond";

const store = memory();
const observer = createLocks(store);
const pause = (ms: number) => new Promise<void>((resolve) => void setTimeout(resolve, ms));
// With slow commands, a client that sees the end too early finds the lock held.
const locks = createLocks({ set: store.set, eval: (...args) => pause(30).then(() => store.eval(...args)) });

const endings = new Map<string, string>();
/** Whether the lock was held when each turn was saved. */
const saves = new Map<string, boolean>();

/** Turns decoding off in Bun and workerd. Node.js and Deno ignore both options. */
const UNDECODED = { decompress: false, encodeResponseBody: "manual" } as RequestInit;

async function fetchUpstream({ searchParams }: URL): Promise<Response> {
  const reply = await fetch(`http://127.0.0.1:${searchParams.get("port")}`, {
    // Miniflare decodes a reply, and removes its header, unless the Worker accepts its encoding.
    headers: { "accept-encoding": "gzip, br" },
    ...(searchParams.has("undecoded") ? UNDECODED : {}),
  });
  return searchParams.has("copied") ? new Response(reply.body, reply) : reply;
}

export async function handle(
  request: Request,
  waitUntil?: { waitUntil(work: Promise<unknown>): void },
): Promise<Response> {
  const [, action = "", chat = ""] = new URL(request.url).pathname.split("/");
  const isHeld = async () => (await observer.query(chat)).held;
  if (action === "state") return Response.json({ held: await isHeld(), savedUnderLock: saves.get(chat) });
  if (action === "read") {
    const { body } = await handle(new Request(new URL(`/turn/${chat}`, request.url)));
    return new Response(await body?.pipeTo(new WritableStream()).catch((error) => error.message));
  }
  if (action === "proxy") return respond(locks, chat, { waitUntil }, () => fetchUpstream(new URL(request.url)));
  if (action === "ticks") {
    const pull = (controller: ReadableStreamDefaultController) =>
      pause(20).then(() => controller.enqueue(new TextEncoder().encode("tick")));
    return respond(locks, chat, { drain: 0, waitUntil }, () => new Response(new ReadableStream({ pull })));
  }
  if (action !== "turn") {
    endings.set(chat, action);
    return new Response(null);
  }

  return respond(locks, chat, { ifAvailable: true, waitUntil }, (lease) => {
    if (!lease) return new Response("Busy", { status: 409 });
    const body = new ReadableStream({
      start: (controller) => controller.enqueue(new TextEncoder().encode("Hello")),
      async pull(controller) {
        // Polls, because a Worker must not resolve the promises of another request.
        do await pause(10);
        while (!endings.has(chat));
        if (endings.get(chat) === "fail") throw new Error("The model failed");
        if (endings.get(chat) === "lose") {
          await observer.forceRelease(chat);
          return void (await lease.verify());
        }
        if (endings.get(chat) === "ramble")
          for (let kB = 0; kB < 500; kB += 10) controller.enqueue(new Uint8Array(10_000));
        controller.enqueue(new TextEncoder().encode(" world"));
        saves.set(chat, await isHeld());
        controller.close();
      },
    });
    return new Response(body, { headers: { "content-length": "11", "content-encoding": "identity" } });
  });
}
