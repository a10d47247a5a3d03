// A Worker whose instances compete for a scheduled run while the responses of D1 or a Durable Object are lost.
import { database } from "../../../../adapters/database.ts";
import { durableObject, type LocksNamespace } from "../../../../adapters/durable-object.ts";
import { createLocks, isLockError, type Transport } from "../../../../src/index.ts";

export { LocksObject } from "../../../../adapters/durable-object.ts";

export interface ScheduledRun {
  backend: "D1" | "Durable Object";
  maxOutage?: string;
}

interface Statement {
  bind(...values: unknown[]): Statement;
  all(): Promise<unknown>;
}

interface Env {
  DB: { prepare(text: string): Statement };
  LOCKS: LocksNamespace;
}

type Network = <T>(request: Promise<T>) => Promise<T>;

const INSTANCES = 3;

/** More than the adapter resends, so only a new attempt gets a response. */
const LOST_RESPONSES = 5;

/** The backend executes every request, but the first responses are lost. */
function lossyNetwork(): Network {
  let responses = 0;
  return async (request) => {
    const response = await request;
    responses++;
    if (responses > LOST_RESPONSES) return response;
    throw Object.assign(new Error("Network connection lost."), { retryable: true });
  };
}

const ADAPTERS: Record<ScheduledRun["backend"], (env: Env, network: Network) => Transport> = {
  D1({ DB }, network) {
    const prepare = (text: string) => ({
      bind: (...values: unknown[]) => {
        const statement = DB.prepare(text).bind(...values);
        return { all: () => network(statement.all()) };
      },
    });
    return database({ prepare, batch() {} });
  },

  "Durable Object": ({ LOCKS }, network) =>
    durableObject({
      idFromName: (name) => LOCKS.idFromName(name),
      get: (id, options) => ({ fetch: (url, init) => network(LOCKS.get(id, options).fetch(url, init)) }),
    } satisfies LocksNamespace),
};

const worker: object = {
  async fetch(request: Request, env: Env): Promise<Response> {
    const { backend, maxOutage } = (await request.json()) as ScheduledRun;
    const createAdapter = ADAPTERS[backend];

    // Creates D1's table, so that the lost responses are those of the lock.
    await createLocks(createAdapter(env, (response) => response)).request("setup", { wait: "1m" }, () => {});

    async function runInstance(): Promise<string> {
      const locks = createLocks(createAdapter(env, lossyNetwork()));
      try {
        return (await locks.request("job", { skipIfHeld: true, maxOutage, minHold: "5m" }, () => "ran")) ?? "skipped";
      } catch (error) {
        return isLockError(error) ? error.code : String(error);
      }
    }
    const outcomes = await Promise.all(Array.from({ length: INSTANCES }, runInstance));
    return Response.json(outcomes.sort());
  },
};

export default worker;
