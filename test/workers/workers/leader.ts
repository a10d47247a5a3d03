import { database } from "../../../adapters/database.ts";
import { durableObject, type LocksNamespace } from "../../../adapters/durable-object.ts";
import { createLocks, type LocksOptions } from "../../../src/index.ts";
import { lead } from "../../../src/leader.ts";
import { runElections } from "../../support/election.ts";

export { LocksObject } from "../../../adapters/durable-object.ts";

export default {
  async fetch(request: Request, env: { LOCKS: LocksNamespace; DB: object }): Promise<Response> {
    const createAdapter = () => (request.url.endsWith("/D1") ? database(env.DB) : durableObject(env.LOCKS));
    const open = (options: LocksOptions) => createLocks(createAdapter(), options);

    return Response.json(await runElections({ lead, open }).catch(String));
  },
};
