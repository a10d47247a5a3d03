/** The code around a recipe in workerd. It counts each request's subrequests, and can make the Durable Objects fail. */

/** What the harness knows about one request. */
export interface RequestRecord {
  /** Every `fetch` and every call to a Durable Object, including those of the work and of `waitUntil`. */
  subrequests: number;
  /** How many of the promises passed to `waitUntil` have not settled. */
  pendingTasks: number;
  client: "waiting" | "served" | "disconnected";
}

/** Goes before a recipe, which must define `handleRequest` and `createAdapter`. It never keeps a request alive by itself. */
export const HARNESS: string = `
import * as platform from "cloudflare:workers";
import { AsyncLocalStorage } from "node:async_hooks";
import { createLocks } from "holdfast";
import { LocksObject as HealthyObject } from "holdfast/durable-object";

const records = [];
const currentRecord = new AsyncLocalStorage();
let objectOutage = "";

function withCount(send) {
  return (...args) => {
    currentRecord.getStore().subrequests++;
    return send(...args);
  };
}

function trackTask(task) {
  const record = currentRecord.getStore();
  record.pendingTasks++;
  return task.finally(() => record.pendingTasks--);
}

globalThis.fetch = withCount(fetch.bind(globalThis));
const waitUntil = (task) => platform.waitUntil(trackTask(task));
const env = {
  ...platform.env,
  LOCKS: {
    idFromName: (name) => platform.env.LOCKS.idFromName(name),
    get: (id) => ({ fetch: withCount((...args) => platform.env.LOCKS.get(id).fetch(...args)) }),
  },
};

const locks = createLocks(createAdapter(), { waitUntil });
const getLocks = () => locks;

async function callTest(name, { signal, value = null } = {}) {
  const response = await fetch(env.WORK_URL + "/" + name, { method: "POST", body: JSON.stringify(value), signal });
  if (!response.ok) throw new Error(name + " failed");
  return response.json();
}

export class LocksObject extends HealthyObject {
  #state;

  constructor(state, env) {
    super(state, env);
    this.#state = state;
  }

  async fetch(request) {
    if (objectOutage === "resets") this.#state.abort("Durable Object reset");
    while (objectOutage === "hangs") await scheduler.wait(25);
    return super.fetch(request);
  }
}

export default {
  async fetch(request) {
    const { pathname, searchParams } = new URL(request.url);
    if (pathname === "/harness") {
      objectOutage = searchParams.get("outage") ?? objectOutage;
      return Response.json(records);
    }

    const record = { subrequests: 0, pendingTasks: 0, client: "waiting" };
    records.push(record);
    request.signal.addEventListener("abort", () => (record.client = "disconnected"));

    try {
      return await currentRecord.run(record, () => handleRequest(request, { waitUntil }));
    } catch (error) {
      return new Response(error.name, { status: 500 });
    } finally {
      if (record.client === "waiting") record.client = "served";
    }
  },
};
`;
