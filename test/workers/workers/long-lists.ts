import { database } from "../../../adapters/database.ts";
import { durableObject, type LocksNamespace } from "../../../adapters/durable-object.ts";
import { checkLongLists } from "../../support/long-lists.ts";

export { LocksObject } from "../../../adapters/durable-object.ts";

export default {
  async fetch(request: Request, env: { LOCKS: LocksNamespace; DB: object }): Promise<Response> {
    const backend = request.url.endsWith("/D1") ? database(env.DB) : durableObject(env.LOCKS);
    return new Response(await checkLongLists(backend).then(() => "passed", String));
  },
};
