// The Workers types that this example uses. `npx wrangler types` generates the
// full set.
interface ExecutionContext {
  waitUntil(promise: Promise<unknown>): void;
}

interface D1Statement {
  bind(...values: unknown[]): D1Statement;
  first<Row>(): Promise<Row | null>;
  run(): Promise<unknown>;
}

interface D1Database {
  prepare(query: string): D1Statement;
}

interface WebSocket {
  accept(): void;
}

interface ResponseInit {
  webSocket?: WebSocket;
}

declare class WebSocketPair {
  0: WebSocket;
  1: WebSocket;
}

interface Env {
  LEDGER: D1Database;
  LOCKS: import("holdfast/durable-object").LocksNamespace;
  UPSTASH_REDIS_REST_URL?: string;
  UPSTASH_REDIS_REST_TOKEN?: string;
  /** The payment provider's URL. Without it, charges are simulated. */
  PAYMENTS_URL?: string;
}
