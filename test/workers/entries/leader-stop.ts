// Stops a leader during its `fetch`, which workerd rejects with a copy of the signal's reason.
import { memory } from "../../../adapters/memory.ts";
import { createLocks, type Lease } from "../../../src/index.ts";
import { lead } from "../../../src/leader.ts";

class ShutdownError extends Error {
  override name = "ShutdownError";
}

type ReasonKind = "no reason" | "an Error" | "a custom error" | "a string" | "an object" | "an event";

const REASONS: Record<ReasonKind, unknown> = {
  "no reason": undefined,
  "an Error": new Error("deploy"),
  "a custom error": new ShutdownError("deploy"),
  "a string": "deploy",
  "an object": { cause: "deploy" },
  "an event": new Event("close"),
};

export interface StopOrder {
  /** Never responds to `/poll`, and responds to `/arrival` once that request has arrived. */
  url: string;
  form: "callback" | "service";
  stopWith: "AbortSignal.timeout" | "close()" | ReasonKind;
}

async function leadAndStop({ url, form, stopWith }: StopOrder): Promise<string[]> {
  const history: string[] = [];
  const locks = createLocks(memory());
  const resignation = new AbortController();

  async function poll({ signal }: Lease): Promise<void> {
    await fetch(`${url}/poll`, { signal }).finally(() => history.push("the request has ended"));
  }

  async function stopLeading(): Promise<void> {
    if (stopWith === "close()") return locks.close({ grace: "30s" });
    if (stopWith !== "AbortSignal.timeout") return resignation.abort(REASONS[stopWith]);

    // A timeout that began with the election could fire before the request on a busy machine.
    const timeout = AbortSignal.timeout(1);
    timeout.addEventListener("abort", () => resignation.abort(timeout.reason));
  }

  const work = form === "service" ? { start: poll, stop() {} } : poll;
  // Without `onError`, any error of `start` that follows `stop` would be ignored.
  const onError = form === "service" ? (error: unknown) => history.push(`onError received ${error}`) : undefined;
  const left = lead(locks, "updates", { signal: resignation.signal, onError }, work).then(
    () => history.push("lead() resolved"),
    (error) => history.push(`lead() rejected with ${error}`),
  );

  await fetch(`${url}/arrival`);
  await stopLeading();
  await left;
  return history;
}

export default {
  async fetch(request: Request): Promise<Response> {
    return Response.json(await leadAndStop(await request.json()));
  },
};
