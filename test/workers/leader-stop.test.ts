import { afterAll, describe, expect, onTestFinished, test } from "vitest";
import { bundleWorker } from "../support/cloudflare/bundle.ts";
import { startWorkerd, workerOptionsFor } from "../support/cloudflare/workerd.ts";
import { serveHttp } from "../support/network/http.ts";
import { until } from "../support/until.ts";
import type { StopOrder } from "./entries/leader-stop.ts";

const script = await bundleWorker({ entryPoints: [`${import.meta.dirname}/entries/leader-stop.ts`] });
const miniflare = startWorkerd({ ...workerOptionsFor(script) });
afterAll(() => miniflare.dispose());

const STOPS: StopOrder["stopWith"][] = [
  "AbortSignal.timeout",
  "close()",
  "no reason",
  "an Error",
  "a custom error",
  "a string",
  "an object",
  "an event",
];

async function serveLongPoll(): Promise<string> {
  let hasArrived = false;
  const server = await serveHttp(async ({ url }, _body, response) => {
    if (url === "/poll") {
      hasArrived = true;
      return;
    }

    await until(async () => hasArrived, "The leader sent no request");
    response.end();
  });
  onTestFinished(() => server.close());
  return server.url;
}

describe.for(["callback", "service"] as const)("a %s with a pending fetch", (form) => {
  test.for(STOPS)("stops cleanly with %s", async (stopWith) => {
    const order: StopOrder = { url: await serveLongPoll(), form, stopWith };

    const response = await miniflare.dispatchFetch("http://worker/", { method: "POST", body: JSON.stringify(order) });

    expect(await response.json()).toEqual(["the request has ended", "lead() resolved"]);
  });
});
