/** The recipes that run in workerd, each followed by the application that calls it. */
import { findSample } from "../../support/docs/samples.ts";

/** `/seed` caches "old" rates, and makes every result stale until `/restore`. */
export const CACHED_RESULT: string = `${findSample("rates.ts").replace('keep: "1m"', "keep")}
const fetchRates = (_currency, { signal }) => callTest("work", { signal });
let keep = "1m";

async function handleRequest({ url }) {
  if (url.endsWith("/")) return new Response(await getRates("EUR"));

  keep = url.endsWith("/seed") ? "0ms" : "1m";
  if (url.endsWith("/seed")) await cached(locks, ratesName("EUR"), { keep: "1h" }, () => "old");
  return new Response();
}`;

/** On a busy machine, a healthy backend can take longer than the default to respond. */
export const PATIENT_CACHED_RESULT: string = CACHED_RESULT.replace("{ keep,", '{ keep, maxOutage: "1m",');

/** The `user` header stands in for authentication, and `claims` for one that provides other fields. */
export const IDEMPOTENCY: string = `${findSample("idempotency.ts")}
import { Hono } from "hono";

const app = new Hono();
app.use((c, next) => {
  const claims = c.req.header("claims");
  c.set("user", claims ? JSON.parse(claims) : { tenant: "acme", id: decodeURIComponent(c.req.header("user") ?? "ann") });
  return next();
});
app.use("/parsed", (c, next) => c.req.json().then(next));
app.use(idempotent);
app.post("/parsed", async (c) => c.json(await c.req.json()));
app.post("/raw", async (c) => c.text(await c.req.raw.text()));
app.post("/empty", async (c) => {
  await callTest("work");
  return c.body(null, 204);
});
app.post("/status/:code", async (c) => c.text(await callTest("work"), Number(c.req.param("code"))));
app.post("/abortable", async (c) => c.text(await callTest("work", c.get("requestLease"))));
app.post("*", async (c) => c.text(await callTest("work"), 201, { location: "/order" }));
app.onError((error, c) => c.text(error.name, 500));

const handleRequest = (request) => app.fetch(request);`;
