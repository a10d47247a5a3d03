import { database } from "../../../adapters/database.ts";
import { durableObject, type LocksNamespace } from "../../../adapters/durable-object.ts";
import { failuresWithLargestOptions } from "../../support/largest-options.ts";

export { LocksObject } from "../../../adapters/durable-object.ts";

export default {
  async fetch(request: Request, env: { LOCKS: LocksNamespace; DB: object }): Promise<Response> {
    const backend = request.url.endsWith("/D1") ? database(env.DB) : durableObject(env.LOCKS);
    return Response.json(await failuresWithLargestOptions(backend));
  },
};
