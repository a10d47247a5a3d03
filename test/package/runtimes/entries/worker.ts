import { runAll } from "../suite/runner.ts";

/** Runs the whole suite in one request to a Worker without Node.js modules. */
export default {
  async fetch(request: Request): Promise<Response> {
    const place = await request.json();
    return Response.json(await runAll(place as never, { using: () => import("../suite/using.ts") }));
  },
};
