import { describe, test } from "vitest";
import { createLocks, type Transport } from "../../../src/index.ts";
import { serveHttp } from "../../support/network/http.ts";
import { outcome } from "../../support/outcome.ts";

/** The content type and body of each response with status 429. */
const RESPONSES = {
  JSON: ["application/json", '{"error":"Too Many Requests"}'],
  HTML: ["text/html", "<h1>429 Too Many Requests</h1>"],
  "other words": ["application/json", '{"error":"Slow down","message":"Slow down"}'],
  "no body": ["text/plain", ""],
} as const;
type Body = keyof typeof RESPONSES;

type Connect = (url: string) => Transport | Promise<Transport>;

/** A second, less the inaccuracy of a timer. */
export const MIN_DELAY = 990;

/** Defines the tests of one HTTP client against a gateway that responds to everything with status 429. */
export function testRateLimit(
  name: string,
  connect: Connect,
  bodies: readonly Body[] = Object.keys(RESPONSES) as Body[],
): void {
  describe.concurrent(name, () => {
    test.for(bodies)("backs off after HTTP 429 with %s", async (kind, { expect }) => {
      const [type, body] = RESPONSES[kind];
      const { delay, error } = await retryAgainst(connect, { status: 429, type, body });
      expect(delay, `${error}`).toBeGreaterThan(MIN_DELAY);
    });
  });
}

/** Makes two attempts against a gateway with one response. Returns the milliseconds between them, and the error. */
export async function retryAgainst(
  connect: Connect,
  { status, type, body }: { status: number; type: string; body: string },
): Promise<{ delay: number; error: unknown }> {
  const arrivals: number[] = [];
  const gateway = await serveHttp(async (_message, _body, response) => {
    arrivals.push(performance.now());
    response.writeHead(status, { "content-type": type }).end(body);
  });

  try {
    const locks = createLocks(await connect(gateway.url));
    const { error } = await outcome(locks.acquire("job", { wait: "1m", maxAttempts: 2 }));
    await locks.close({ grace: 0 });
    return { delay: arrivals[1]! - arrivals[0]!, error };
  } finally {
    await gateway.close();
  }
}
