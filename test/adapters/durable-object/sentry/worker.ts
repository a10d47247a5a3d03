// A Worker and its LocksObject, wrapped as Sentry's Vite plugin wraps them.
import { captureException, instrumentDurableObjectWithSentry, withSentry } from "@sentry/cloudflare";
import { NamedObject } from "../../../../adapters/durable-object/object.ts";
import type { ObjectState } from "../../../../adapters/durable-object/platform.ts";
import { durableObject, type LocksNamespace } from "../../../../adapters/durable-object.ts";
import { createLocks } from "../../../../src/index.ts";
import { singleFlight } from "../../../../src/single-flight.ts";

interface Env {
  LOCKS: LocksNamespace;
  SENTRY_DSN: string;
}

class ObservedObject extends NamedObject {
  readonly #state: ObjectState;

  constructor(state: unknown) {
    super(state);
    this.#state = state as ObjectState;
  }

  override async fetch(request: Request): Promise<unknown> {
    if (request.url.endsWith("/alarm")) return this.#runAlarm();

    captureException(new Error(`Reported during ${request.url}`));
    return super.fetch(request);
  }

  /** Responds with whether Sentry had stored its key, which it hides from `list`, before the alarm. */
  async #runAlarm(): Promise<Response> {
    const hasSentryKey = this.#state.storage.kv.get("__SENTRY_TRACE_LINK__alarm") !== undefined;
    await this.alarm();
    return Response.json({ hasSentryKey });
  }
}

async function handleRequest(request: Request, { LOCKS }: Env): Promise<unknown> {
  const { pathname, searchParams } = new URL(request.url);
  const name = searchParams.get("name") ?? "";
  if (pathname === "/alarm") return LOCKS.get(LOCKS.idFromName(`lock:${name}`)).fetch("http://object/alarm");

  const locks = createLocks(durableObject(LOCKS), { commandTimeout: "1m" });
  const computed = await singleFlight(locks, name, { keep: "30d", ttl: "10m" }, ({ token }) => ({
    token,
    secret: crypto.randomUUID(),
  }));
  return Response.json(computed);
}

const readOptions = (env: Env) => ({ dsn: env.SENTRY_DSN, tracesSampleRate: 1 });

export const LocksObject: unknown = instrumentDurableObjectWithSentry(readOptions, ObservedObject as never);

const worker: object = withSentry(readOptions, { fetch: handleRequest } as never);

export default worker;
