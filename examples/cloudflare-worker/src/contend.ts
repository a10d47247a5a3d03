import { createLocks, isLockError, type Lease } from "holdfast";
import { subscribe } from "holdfast/upstash-subscribe";
import { write } from "./ledger.ts";
import { transportFor } from "./store.ts";

/**
 * Handles GET /contend, one of the demo page's requests. It acquires the lock,
 * does some work and writes to the database, reporting each step over a
 * WebSocket. The page can take it offline, which stops its requests from
 * reaching the backend.
 */
export function contend(request: Request, url: URL, env: Env): Response {
  if (request.headers.get("upgrade") !== "websocket")
    return new Response("This is a WebSocket.\n", { status: 426 });
  const name = url.searchParams.get("name") || "demo";
  const milliseconds = (
    option: string,
    fallback: number,
    min: number,
    max: number,
  ) =>
    Math.min(
      Math.max(Number(url.searchParams.get(option)) || fallback, min),
      max,
    );
  const work = milliseconds("work", 2000, 1, 20_000);
  const ttl = milliseconds("ttl", 4000, 500, 60_000);

  const { 0: client, 1: socket } = new WebSocketPair();
  socket.accept();
  const tell = (type: string, more: object) =>
    socket.send(JSON.stringify({ type, at: Date.now(), ...more }));
  let holds: Lease | undefined;
  let online = Promise.resolve();
  let reconnect = () => {};
  socket.addEventListener("message", ({ data }) => {
    if (data === "online") return reconnect();
    if (!holds) return;
    online = new Promise((resolve) => {
      reconnect = resolve;
    });
    tell("offline", { until: holds.expiresAt });
  });
  const gone = new AbortController();
  socket.addEventListener("close", () => {
    if (holds) online = new Promise(() => {});
    else gone.abort();
  });

  const { set, eval: run, wakeups } = transportFor(env);
  const {
    UPSTASH_REDIS_REST_URL: address,
    UPSTASH_REDIS_REST_TOKEN: token = "",
  } = env;
  const locks = createLocks(
    {
      set: (...command) => online.then(() => set(...command)),
      eval: (...command) => online.then(() => run(...command)),
      wakeups: address ? subscribe({ url: address, token }) : wakeups,
    },
    {
      owner: "page",
      ttl: `${ttl}ms`,
      wait: "60s",
      maxAttempts: 40,
    },
  );
  const served = locks.request(name, { signal: gone.signal }, async (lease) => {
    holds = lease;
    tell("granted", { fence: lease.fence });
    await new Promise((resolve) => setTimeout(resolve, work));
    await online;
    holds = undefined;
    // Write even if the lease has expired, to show that the database rejects a
    // stale fencing token.
    const accepted = await write(env.LEDGER, `page:${name}`, lease.fence, null);
    tell(accepted ? "written" : "refused", { fence: lease.fence });
  });
  served.then(
    () => socket.close(1000),
    (error) =>
      socket.close(
        isLockError(error, "LOST") ? 1000 : 1011,
        String(error).slice(0, 100),
      ),
  );
  return new Response(null, { status: 101, webSocket: client });
}
