import { expect, onTestFinished, test, vi } from "vitest";
import { durableObject } from "../../../adapters/durable-object.ts";
import { QUEUE_ACQUIRE } from "../../../src/protocol/queue-scripts.ts";

const TOKEN = `t${"a".repeat(22)}:`;
const ARGS = [TOKEN, "30000", "90000", "holdfast:a", "3000"];
const GRANT = ["granted", 30_000, "7", "="];

/**
 * A Worker whose mock object sends `reply` for version 1 and rejects version 2. test/protocol/compat/workers.test.ts
 * uses real objects.
 */
function worker(reply: unknown, error = "the object does not know line-acquire/2", kind?: string) {
  const versions: string[] = [];
  const sent: string[][] = [];
  const transport = durableObject({
    idFromName: () => ({}),
    get: () => ({
      async fetch(url, init) {
        versions.push(url.slice(-1));
        sent.push(JSON.parse(init?.body ?? "")[1]);
        return url.endsWith("/1") ? Response.json(reply) : Response.json({ error, kind }, { status: 400 });
      },
    }),
  });
  return {
    versions,
    sent,
    request: (waited = "") => transport.eval(QUEUE_ACQUIRE, ["lock:x"], [...ARGS, waited, "1"]),
  };
}

test("a Worker falls back to version 1 and keeps using it", async () => {
  const { versions, request } = worker(GRANT);
  expect([await request(), await request()]).toEqual([GRANT, GRANT]);
  expect(versions).toEqual(["2", "1", "1"]);
});

test("a Worker falls back on the kind of an error, whatever its wording", async () => {
  expect(await worker(GRANT, "reworded", "unknown-operation").request()).toEqual(GRANT);
});

test("a Worker does not fall back after an unrelated error", async () => {
  await expect(worker(GRANT, "the storage is full").request()).rejects.toThrow("the storage is full");
});

test("a Worker sends the score of its queue entry instead of how long it has waited", async () => {
  const now = vi.spyOn(Date, "now").mockReturnValue(1_700_000_005_000);
  onTestFinished(() => now.mockRestore());
  const { sent, request } = worker(GRANT);
  await request();
  await request("200");
  expect(sent.slice(1)).toEqual(["", "4800"].map((score) => [...ARGS, score, "1", "0.25"]));
});

test("a Worker translates each kind of queue position", async () => {
  const read = (position: string, number: number, text = "=") => worker([position, number, "", text, 4800]).request();
  expect(await read("waiting", 3)).toEqual(["waiting", -1, "", "=", 3]);
  expect(await read("next", 900)).toEqual(["waiting", 900, "", "=", 0]);
  expect(await read("watch", 900)).toEqual(["watch", 900, "", "=", 0]);
  expect(await read("next", 900, `=?${TOKEN}`)).toEqual(["handed", 900, "", `=?${TOKEN}`, 0]);
});
