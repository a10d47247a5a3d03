/** The globals that the examples in the docs use without declaring them. test/docs/samples provides them at run time. */
import type { LocksNamespace } from "../../../adapters/durable-object.ts";
import type * as holdfast from "../../../src/index.ts";

declare global {
  /** The environment of a Worker. */
  interface Env {
    UPSTASH_REDIS_REST_URL: string;
    UPSTASH_REDIS_REST_TOKEN: string;
    LOCKS: LocksNamespace;
    DB: D1Database;
    HYPERDRIVE: { connectionString: string };
  }
  interface ExecutionContext {
    waitUntil(promise: Promise<unknown>): void;
  }
  interface D1Database {
    batch(statements: object[]): Promise<unknown>;
    prepare(sql: string): {
      bind(...values: unknown[]): { first<T>(column: string): Promise<T | null>; run(): Promise<unknown> };
    };
  }
  interface ScheduledController {
    readonly scheduledTime: number;
  }
  interface MessageBatch<Body = unknown> {
    readonly messages: readonly { body: Body; ack(): void; retry(options?: { delaySeconds: number }): void }[];
  }
  interface Scheduler {
    wait(ms: number, options?: { signal: AbortSignal }): Promise<void>;
  }
  const Deno: { env: { get(name: string): string | undefined } };
  /** From `locks.ts` in docs/platforms/nodejs.md. */
  function closeLocks(): Promise<void>;
  /** From `locks.ts` in docs/platforms/cloudflare-workers.md. */
  function getLocks(): holdfast.Locks;
  function handleMessage(body: object, work: Work): Promise<void>;
  interface Work {
    signal?: AbortSignal;
    fence?: number;
  }

  /** From docs/migrating/libraries.md. */
  const transport: holdfast.Transport;
  function acquireOrNull(name: string, options: holdfast.AcquireOptions): Promise<holdfast.Lease | null>;
  function acquireOldLock(name: string): Promise<void>;

  const locks: holdfast.Locks;
  const db: import("pg").Pool;
  const store: import("../../../adapters/database.ts").DatabaseTransport;
  function migrate(db: object): Promise<void>;
  const env: Env;
  const url: string;
  const token: string;
  const client: { send(args: string[]): Promise<unknown> };
  const redis: import("ioredis").Redis;
  const bunRedis: { send(name: string, args: string[]): Promise<unknown> };
  const glide: { customCommand(args: string[]): Promise<unknown> };
  const denoRedis: { sendCommand(name: string, args: string[]): Promise<unknown> };
  const subscriber: {
    subscribe(channel: string, onMessage: (message: string) => void): Promise<void>;
    unsubscribe(channel: string, onMessage: (message: string) => void): Promise<void>;
  };
  const replica: import("pg").Pool;
  const params: { id: string };
  function transaction(callback: (tx: object) => Promise<void>): Promise<void>;
  function deposit(tx: object): Promise<void>;
  function payInvoice(id: number): Promise<void>;
  function payIfUnpaid(id: number | string): Promise<void>;
  /** From docs/tasks/once.md. */
  function chargeOnce(invoice: number, lease: holdfast.Lease): Promise<string>;
  const batches: string[][];
  const receipts: {
    get(invoice: number | string): Promise<string | undefined>;
    set(invoice: number | string, text: string): Promise<void>;
  };
  function charge(invoice: Work & { invoice: number | string; idempotencyKey?: string }): Promise<string>;
  function transfer(accounts: Work & { from: number; to: number }): Promise<void>;
  function importBatch(batch: string[], work: Work): Promise<void>;
  function sendMail(
    order: string,
    options: Work & { idempotencyKey: string },
  ): Promise<{ error: { message: string } | null }>;
  function sendPending(work: Work): Promise<void>;
  const consumer: { start(): Promise<void>; stop(): Promise<void> };
  const bot: typeof consumer;
  function savePrice(message: string, work: Work): Promise<void>;
  function sendReport(work?: object): Promise<void>;
  function listShops(): Promise<number[]>;
  /** From `report.ts` in docs/tasks/cron.md. */
  function sendReports(lease: import("../../../src/cron.ts").ScheduledLease): Promise<void>;
  function withOldLock(name: string, work: () => Promise<void>): Promise<void>;
  function rebuildCache(work?: object): Promise<void>;
  function syncInventory(work: Work): Promise<void>;
  /** From `rates.ts` in docs/tasks/cache.md. */
  function ratesName(currency: string): string;
  function fetchRates(currency: string, work: Work): Promise<Record<string, number>>;
  const model: import("ai").LanguageModel;
  function findChat(request: Request, id: string): Promise<{ id: string }>;
  /** From examples/patterns/interrupt.ts. */
  function stopHolder(locks: holdfast.Locks, name: string): Promise<void>;
  function loadChat(id: string): Promise<import("ai").UIMessage[]>;
  function saveChat(id: string, messages: import("ai").UIMessage[]): Promise<void>;
  function streamCsv(id: number, work: Work): ReadableStream<Uint8Array<ArrayBuffer>>;
  function syncShop(shop: number, work: Work): Promise<void>;
  function getNewestVersion(site: string): Promise<string>;
  function getLiveVersion(site: string): Promise<string>;
  function buildSite(site: string, version: string, work: Work): Promise<void>;
  function publishSite(site: string, version: string): Promise<void>;
}
