import { readFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { LATEST_DATE, startWorkerd, workerOptionsFor } from "../../test/support/cloudflare/workerd.ts";
import type { RestServer } from "../../test/support/upstash/server.ts";
import { cpuTimeOf, withChildren } from "./cpu.ts";
import { startMeter } from "./meter.ts";
import type { Action } from "./programs.ts";

export interface Call {
  program: string;
  /** A new ID starts a new isolate. */
  isolateId: string;
  action: Action;
}

/** What one request costs. The times are in milliseconds. */
export type Cost = Record<"elapsed" | "cpu" | "bytes", number>;

/** One workerd process. */
export interface Host {
  /** Sends the request `times` times in a row, and returns its mean cost. Calls must not overlap. */
  costOf(call: Call, times?: number): Promise<Cost>;
  close(): Promise<void>;
}

/** Linux updates a thread's CPU time when the thread goes idle, which is shortly after the response. */
const SETTLE_MS = 3;

export async function startHost(programs: Record<string, string>, rest: RestServer): Promise<Host> {
  const meter = await startMeter(rest.url);
  const variables = { UPSTASH_REDIS_REST_URL: meter.url, UPSTASH_REDIS_REST_TOKEN: rest.token };
  const [miniflare, children] = await withChildren(async () => {
    const starting = startWorkerd({
      ...workerOptionsFor(readFileSync(join(import.meta.dirname, "host-worker.js"), "utf8"), LATEST_DATE),
      workerLoaders: { LOADER: {} },
      bindings: { DATE: LATEST_DATE, PROGRAMS: programs, VARIABLES: variables },
    });
    await starting.ready;
    return starting;
  }).catch((error) => {
    meter.close();
    throw error;
  });
  const pid = children.find(({ spawnfile }) => spawnfile.includes("workerd"))?.pid as number;

  async function send(call: Call): Promise<void> {
    const response = await miniflare.dispatchFetch("http://host/", { method: "POST", body: JSON.stringify(call) });
    const body = await response.text();
    if (body !== "true") throw new Error(`${call.program} responded to "${call.action}" with: ${body.slice(0, 200)}`);
  }

  return {
    async costOf(call, times = 1) {
      const before = { cpu: cpuTimeOf(pid), bytes: meter.bytesSent(), time: performance.now() };
      for (let sent = 0; sent < times; sent++) await send(call);
      const elapsed = performance.now() - before.time;

      await sleep(SETTLE_MS);
      return {
        elapsed: elapsed / times,
        cpu: (cpuTimeOf(pid) - before.cpu) / times,
        bytes: (meter.bytesSent() - before.bytes) / times,
      };
    },
    async close() {
      await miniflare.dispose();
      meter.close();
    },
  };
}
