import { isLockError } from "holdfast";
import { after } from "next/server";
import { connect } from "../../../../clients";
import { summarize } from "./summarize";

export async function POST(
  _request: Request,
  { params }: { params: Promise<{ id: string }> },
): Promise<Response> {
  // Parse the ID, so that 42 and 042 use the same lock.
  const id = Number((await params).id);
  if (!Number.isSafeInteger(id))
    return new Response("Not found", { status: 404 });

  const { redis, locks } = connect();
  const key = `summary:${id}`;
  const cached = await redis.get<string>(key);
  if (cached !== null) return Response.json({ summary: cached, made: false });
  try {
    // `after` keeps the function alive until the call and its cleanup have
    // finished, even after a disconnect.
    return await locks
      .withOptions({ waitUntil: after })
      .request(key, async (lease) => {
        // The previous holder may have generated the summary while this request
        // waited.
        const meanwhile = await redis.get<string>(key);
        if (meanwhile !== null)
          return Response.json({ summary: meanwhile, made: false });
        const summary = await summarize(id, lease.signal);
        await redis.set(key, summary, { ex: 3600 });
        return Response.json({ summary, made: true });
      });
  } catch (error) {
    if (!isLockError(error, "TIMEOUT")) throw error;
    return Response.json(
      { error: "still being written" },
      { status: 503, headers: { "retry-after": "5" } },
    );
  }
}
