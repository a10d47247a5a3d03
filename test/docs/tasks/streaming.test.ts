/** Runs the Hono export of docs/tasks/streaming.md in workerd, with the settings of each Worker that a guide creates. */
import { once } from "node:events";
import { connect } from "node:net";
import { expect, onTestFinished, test } from "vitest";
import { bundleWorker } from "../../support/cloudflare/bundle.ts";
import { DIRECT_SOCKET, QUIET, startWorkerd, workerOptionsFor } from "../../support/cloudflare/workerd.ts";
import { blocksOf, pages, root } from "../../support/docs/markdown.ts";
import { findSample } from "../../support/docs/samples.ts";

/** Matches a setting of both Wrangler and `cf`. */
const DATE = /compatibility_?date"?: "(.+?)"/i;
const FLAGS = /compatibility_?flags"?: (\[.*?\])/i;

const WORKER = `${findSample("hono-export.ts")}
  import { env, waitUntil } from "cloudflare:workers";
  import { createLocks } from "holdfast";
  import { durableObject } from "holdfast/durable-object";
  export { LocksObject } from "holdfast/durable-object";

  const locks = createLocks(durableObject(env.LOCKS), { wait: "2m", waitUntil });
  const streamCsv = () => "id";

  app.get("/hold", async (c) => c.json((await locks.acquire("export:7", { ttl: "5m" })).handOver()));
  app.get("/waiting", async (c) => c.json((await locks.query("export:7")).waiting ?? 0));
  export default app;`.replace("export const app", "const app");

const CONFIGURATIONS = pages()
  .flatMap(blocksOf)
  // The Worker of a backend's page only hosts the locks.
  .filter(({ page, code }) => DATE.test(code) && !page.startsWith("docs/backends/"));

test.for(CONFIGURATIONS)("with $page:$line, a client that disconnects leaves the wait queue", async ({ code }) => {
  const contents = await bundleWorker({
    stdin: { contents: WORKER, loader: "ts", resolveDir: `${root}/test/docs` },
    tsconfig: `${root}/tsconfig.json`,
    external: ["cloudflare:workers"],
  });
  const miniflare = startWorkerd({
    ...workerOptionsFor(contents, DATE.exec(code)?.[1]),
    compatibilityFlags: JSON.parse(FLAGS.exec(code)?.[1] ?? "[]"),
    durableObjects: { LOCKS: { className: "LocksObject", useSQLite: true } },
    ...DIRECT_SOCKET,
    ...QUIET,
  });
  onTestFinished(() => miniflare.dispose());
  const { origin, port } = await miniflare.unsafeGetDirectURL();
  const getJson = async (path: string): Promise<unknown> => (await fetch(origin + path)).json();

  await getJson("/hold");
  const socket = connect(Number(port), "127.0.0.1");
  await once(socket, "connect");
  socket.write("GET /exports/7 HTTP/1.1\r\nHost: worker\r\n\r\n");
  await expect.poll(() => getJson("/waiting")).toBe(1);

  // Before the response, a local workerd only notices a reset.
  socket.resetAndDestroy();

  await expect.poll(() => getJson("/waiting"), { timeout: 20_000 }).toBe(0);
});
