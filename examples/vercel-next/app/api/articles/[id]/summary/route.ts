import { cached } from "holdfast/single-flight";
import { getLocks } from "../../../../../lib/locks";
import { canRead } from "./access";
import { summarize } from "./summarize";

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

  let made = false;
  // Add anything else that the summary depends on, such as a language.
  const name = `summary:${id}`;
  const summary = await cached(getLocks(), name, { keep: "1h" }, () => {
    made = true;
    return summarize(id);
  });
  return Response.json({ summary, made });
}
