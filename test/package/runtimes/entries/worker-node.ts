import type { Place } from "../suite/environment.ts";
import { runAll } from "../suite/runner.ts";
import { connectTcp } from "../suite/tcp.ts";

/**
 * Like worker.ts, but with `nodejs_compat`. It connects inside the request, because a socket belongs to its request.
 */
export default {
  async fetch(request: Request): Promise<Response> {
    const place = (await request.json()) as Place;
    const tcp = await connectTcp(place.redisUrl);
    const results = await runAll(place, { using: () => import("../suite/using.ts"), tcp });
    await tcp.close();
    return Response.json(results);
  },
};
