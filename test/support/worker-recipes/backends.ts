/** The backends that a recipe runs on, and their outages. */
import type { TestContext } from "vitest";
import type { FaultHandle } from "../network/fault-plan.ts";
import { startTcpProxy } from "../network/tcp-proxy.ts";
import { startRedis } from "../servers/redis.ts";
import { startRestServer } from "../upstash/server.ts";

export type Outage = "hangs" | "resets" | "refuses connections" | "responds with 502";

export interface RunningBackend {
  bindings: Record<string, string>;
  /** `worker` is the Worker's address. */
  startOutage(outage: Outage, worker: URL): Promise<void>;
  /** Also lets the requests that hang continue. */
  endOutage(worker: URL): Promise<void>;
}

export interface Backend {
  name: string;
  /** The code that defines `createAdapter`. */
  adapterModule: string;
  /** An outage in which every request fails immediately. */
  failure: Outage;
  outages: Outage[];
  start(context: TestContext): Promise<RunningBackend>;
}

async function startUpstash({ onTestFinished }: TestContext): Promise<RunningBackend> {
  const redis = await startRedis();
  onTestFinished(() => redis.stop());
  const server = await startRestServer({ redisUrl: redis.url });
  onTestFinished(() => server.close());
  const proxy = await startTcpProxy(Number(new URL(server.url).port));
  onTestFinished(() => proxy.close());

  let hang: FaultHandle | undefined;
  return {
    bindings: { UPSTASH_REDIS_REST_URL: `http://127.0.0.1:${proxy.port}`, UPSTASH_REDIS_REST_TOKEN: server.token },
    async startOutage(outage) {
      if (outage === "refuses connections") await proxy.refuse();
      else if (outage === "hangs") hang = server.faults.always("hold");
      else if (outage === "resets") server.faults.always("reset");
      else server.faults.always("badGateway");
    },
    async endOutage() {
      server.faults.clear();
      hang?.release();
    },
  };
}

async function setObjectOutage(outage: Outage | "", worker: URL): Promise<void> {
  const response = await fetch(new URL(`/harness?outage=${outage}`, worker), { headers: { connection: "close" } });
  await response.text();
}

export const BACKENDS: Backend[] = [
  {
    name: "Durable Objects",
    adapterModule: `import { durableObject } from "holdfast/durable-object";
      function createAdapter() { return durableObject(env.LOCKS); }`,
    failure: "resets",
    outages: ["resets", "hangs"],
    start: async () => ({
      bindings: {},
      startOutage: setObjectOutage,
      endOutage: (worker) => setObjectOutage("", worker),
    }),
  },
  {
    name: "Upstash",
    adapterModule: `import { upstash } from "holdfast/upstash";
      function createAdapter() { return upstash.fromEnv(env); }`,
    failure: "responds with 502",
    outages: ["responds with 502", "refuses connections", "resets", "hangs"],
    start: startUpstash,
  },
];
