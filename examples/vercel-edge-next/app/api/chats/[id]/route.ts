import { respond } from "holdfast/respond";
import { after } from "next/server";
import { connect } from "../../../clients";

export async function POST(request: Request, { params }: { params: Promise<{ id: string }> }): Promise<Response> {
  // Parse the ID, so that 42 and 042 use the same lock.
  const id = Number((await params).id);
  if (!Number.isSafeInteger(id)) return new Response("Not found", { status: 404 });

  const key = `chat:${id}`;
  const message = await request.text();
  const { redis, locks } = connect();

  // `after` keeps the function alive until the reply is saved, even if the client disconnects.
  return respond(locks, key, { ifAvailable: true, waitUntil: after }, async (lease) => {
    if (!lease) return new Response("Still replying", { status: 409 });
    const history = await redis.lrange(key, 0, -1);
    const model = await fetch(`${process.env.CHAT_URL}`, {
      method: "POST",
      body: JSON.stringify([...history, message]),
      signal: lease.signal,
    });
    if (!model.ok || !model.body) throw new Error(`The model responded with status ${model.status}.`);

    const chunks: Uint8Array[] = [];
    const save = new TransformStream<Uint8Array, Uint8Array>({
      transform(chunk, controller) {
        chunks.push(chunk);
        controller.enqueue(chunk);
      },
      // The body ends only after `flush`, so this runs under the lock.
      async flush() {
        await redis.rpush(key, message, Buffer.concat(chunks).toString());
      },
    });
    return new Response(model.body.pipeThrough(save));
  });
}
