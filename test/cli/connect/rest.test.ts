// What the CLI says about a REST endpoint that responds with an error.
import { expect, onTestFinished, test } from "vitest";
import { serveHttp } from "../../support/network/http.ts";
import { holdfast, startsProcesses } from "../support.ts";

startsProcesses();

test.for([
  { status: 429, body: '{"error":"Not now"}', expected: /HTTP 429: Not now\b.*Send fewer requests/s },
  { status: 500, body: '{"error":"Not now"}', expected: /HTTP 500: Not now\b.*Try again later/s },
  { status: 502, body: "<html>", expected: /HTTP 502: Upstash or a gateway is unavailable.*Try again later/s },
  { status: 530, body: "<html>", expected: /HTTP 530(?!.*Try again later).*URL/s },
  { status: 400, body: '{"error":"ERR no"}', expected: /(?<!HTTP 400: )ERR no/ },
])("doctor reports HTTP $status with $body", async ({ status, body, expected }) => {
  const server = await serveHttp(async (_request, _body, response) => response.writeHead(status).end(body));
  onTestFinished(() => server.close());

  const { code, stdout } = await holdfast(["doctor"], {
    UPSTASH_REDIS_REST_URL: server.url,
    UPSTASH_REDIS_REST_TOKEN: "local",
  });

  expect([code, stdout.replace(/\s+/g, " ")]).toEqual([3, expect.stringMatching(expected)]);
});
