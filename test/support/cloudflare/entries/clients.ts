// Imports the package by its name, so that ../client-workers.ts can build this Worker from any version.
import { createLocks, type Wakeups } from "holdfast";
import { durableObject, type LocksNamespace } from "holdfast/durable-object";
import { singleFlight } from "holdfast/single-flight";

export { LocksObject } from "holdfast/durable-object";

/** One client request. Its work returns the caller's name. */
export interface LockRequest {
  /** "charge" is a `request` that does the work only if no earlier one has stored a receipt. */
  call: "request" | "charge" | "singleFlight";
  name: string;
  caller: string;
  /** The version of the Durable Object class. @default the Worker's version */
  objects?: string;
  /** How long the work takes, in milliseconds. @default until the test calls `finish` */
  takes?: number;
  /** Whether the work throws at the end. */
  fails?: boolean;
  /** Pads the result to this length. */
  length?: number;
  /** Whether the call gets `signal: request.signal`. */
  signal?: boolean;
  /** With `false`, the caller does not poll while subscribing, so it sends the same requests on a slow machine. */
  polls?: boolean;
}

export interface Reply {
  result?: string;
  error?: string;
  /** The operations that the call sent to the object. */
  sent: string[];
  /** The messages of its `failed` events. */
  failures: string[];
}

type Step = "arrived" | "replied" | "left" | "began" | "finished" | "settled";

/** For each step, the callers of one lock that reached it, in order. "replied" has one entry per object reply. */
export type Steps = Record<Step, string[]>;

type Env = Record<string, LocksNamespace>;
type Context = { waitUntil(promise: Promise<unknown>): void };

const names = new Map<string, { steps: Steps; mayFinish?: boolean; receipt?: string }>();
const sleep = (ms: number) => new Promise((resolve) => setTimeout(resolve, ms));

function stateOf(name: string) {
  const steps: Steps = { arrived: [], replied: [], left: [], began: [], finished: [], settled: [] };
  const state = names.get(name) ?? { steps };
  names.set(name, state);
  return state;
}

async function serve(
  lockRequest: LockRequest,
  signal: AbortSignal,
  binding: LocksNamespace,
  ctx: Context,
): Promise<Reply> {
  const { name, caller } = lockRequest;
  const state = stateOf(name);
  const note = (step: Step) => state.steps[step].push(caller);
  const reply: Reply = { sent: [], failures: [] };
  note("arrived");
  signal.addEventListener("abort", () => note("left"));

  const transport = durableObject({
    idFromName: (key) => binding.idFromName(key),
    get: (id) => ({
      async fetch(url, init) {
        reply.sent.push(new URL(url).pathname.slice(1));
        const response = await binding.get(id).fetch(url, init);
        note("replied");
        return response;
      },
    }),
  });
  // All durations exceed the test timeout, so that no timer can hide an abandoned lock or a missing message.
  const locks = createLocks(
    { ...transport, wakeups: { ...(transport.wakeups as Wakeups), interval: 600_000 } },
    {
      ttl: "1h",
      wait: "10m",
      commandTimeout: "5m",
      retry: lockRequest.polls === false ? () => 600_000 : undefined,
      waitUntil: ctx,
      signal: lockRequest.signal ? signal : undefined,
      onEvent: (event) => void (event.type === "failed" && reply.failures.push(event.error.message)),
    },
  );

  async function work(): Promise<string> {
    note("began");
    if (lockRequest.takes !== undefined) await sleep(lockRequest.takes);
    // Poll, because one request cannot settle another request's promise.
    else while (!state.mayFinish) await sleep(10);
    if (lockRequest.fails) throw new Error("the work failed");
    note("finished");
    return caller.padEnd(lockRequest.length ?? 0);
  }
  async function charge(): Promise<string> {
    state.receipt ??= await work();
    return state.receipt;
  }

  try {
    const result = await (lockRequest.call === "singleFlight"
      ? singleFlight(locks, name, { keep: "50m" }, work)
      : locks.request(name, lockRequest.call === "charge" ? charge : work));
    return { ...reply, result: result.trimEnd() };
  } catch (error) {
    return { ...reply, error: (error as Error).message };
  } finally {
    note("settled");
  }
}

export default {
  async fetch(request: Request, env: Env, ctx: Context): Promise<Response> {
    const { pathname } = new URL(request.url);
    const lockRequest = (await request.json()) as LockRequest;
    const binding = env[lockRequest.objects ?? "LOCKS"] as LocksNamespace;
    if (pathname === "/request") return Response.json(await serve(lockRequest, request.signal, binding, ctx));
    if (pathname === "/query") return Response.json(await createLocks(durableObject(binding)).query(lockRequest.name));
    if (pathname === "/finish") stateOf(lockRequest.name).mayFinish = true;
    return Response.json(stateOf(lockRequest.name).steps);
  },
};
