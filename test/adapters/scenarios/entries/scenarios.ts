// A Worker that runs a scenario on Durable Objects or D1, and responds with its result or its error.
import { database } from "../../../../adapters/database.ts";
import { durableObject, type LocksNamespace } from "../../../../adapters/durable-object.ts";
import { createLocks, type Transport } from "../../../../src/index.ts";
import { lead } from "../../../../src/leader.ts";
import { runElections } from "../../../support/election.ts";
import { checkLongLists } from "../../../support/long-lists.ts";
import { failuresWithLargestOptions } from "../largest-options.ts";

export { LocksObject } from "../../../../adapters/durable-object.ts";

export interface Order {
  scenario: "leader" | "long lists" | "largest options";
  backend: "Durable Objects" | "D1";
}

const SCENARIOS: Record<Order["scenario"], (createAdapter: () => Transport) => Promise<unknown>> = {
  leader: (createAdapter) => runElections({ lead, open: (options) => createLocks(createAdapter(), options) }),
  "long lists": (createAdapter) => checkLongLists(createAdapter()).then(() => "passed"),
  "largest options": (createAdapter) => failuresWithLargestOptions(createAdapter()),
};

export default {
  async fetch(request: Request, env: { LOCKS: LocksNamespace; DB: object }): Promise<Response> {
    const { scenario, backend } = (await request.json()) as Order;
    const createAdapter = () => (backend === "D1" ? database(env.DB) : durableObject(env.LOCKS));

    return Response.json(await SCENARIOS[scenario](createAdapter).catch(String));
  },
};
