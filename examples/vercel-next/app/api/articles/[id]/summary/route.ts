import { isLockError } from "holdfast";
import { singleFlight } from "holdfast/single-flight";
import { getLocks } from "../../../../../lib/locks";
import { canRead } from "./access";
import { summarize } from "./summarize";

const options = {
  keep: "1h",
  wait: "1m",
  maxHold: "2m", // Aborts a model call that hangs.
  maxOutage: "5s", // Otherwise, an outage holds each reader for all of `wait`.
};

export async function POST(
  request: Request,
  { params }: { params: Promise<{ id: string }> },
): Promise<Response> {
  // Parse the ID, so that 42 and 042 use the same lock.
  const id = Number((await params).id);
  if (!Number.isSafeInteger(id))
    return new Response("Not found", { status: 404 });

  // Check access here, because a cached summary skips the callback.
  if (!(await canRead(request, id)))
    return Response.json({ error: "members only" }, { status: 403 });

  try {
    let made = false;
    const summary = await singleFlight(
      getLocks(),
      // Add anything else that the summary depends on, such as a language.
      `summary:${id}`,
      options,
      ({ signal }) => {
        made = true;
        return summarize(id, signal);
      },
    );
    return Response.json({ summary, made });
  } catch (error) {
    if (!isLockError(error)) throw error;
    return Response.json(
      { error: "try again later" },
      { status: 503, headers: { "retry-after": "5" } },
    );
  }
}
