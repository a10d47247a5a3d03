/** The recipes that run in workerd, each followed by the application that calls it. */
import { findSample } from "../../support/docs/samples.ts";

const staleSample = findSample("stale-rates.ts");

/** `/seed` caches "old" rates from two minutes ago. */
export const STALE_RESULT: string = `${staleSample}
const fetchRates = (_currency, { signal }) => callTest("work", { signal });

async function handleRequest(request, ctx) {
  const currency = "EUR";
  if (!request.url.endsWith("/seed")) return new Response(await getRates(currency, locks, ctx));

  const stale = { rates: "old", time: Date.now() - 120_000 };
  await singleFlight(locks, ${/`rates:.*`/.exec(staleSample)?.[0]}, { keep: "1h" }, () => stale);
  return new Response();
}`;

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
