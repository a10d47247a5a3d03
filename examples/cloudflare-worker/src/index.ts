import { charge } from "./charge.ts";
import { contend } from "./contend.ts";

export { LocksObject } from "holdfast/durable-object";

export default {
  async fetch(
    request: Request,
    env: Env,
    ctx: ExecutionContext,
  ): Promise<Response> {
    const url = new URL(request.url);
    // Accept only one spelling of an ID, because 7 and 07 would be two locks
    // and two charges.
    const order = /^\/orders\/([1-9]\d{0,14})\/charge$/.exec(url.pathname)?.[1];
    if (url.pathname === "/contend") return contend(request, url, env);
    if (!order) return new Response("Not found\n", { status: 404 });
    if (request.method !== "POST")
      return new Response(null, { status: 405, headers: { allow: "POST" } });
    return charge(order, env, ctx);
  },
};
