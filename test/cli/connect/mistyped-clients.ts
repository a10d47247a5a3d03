// Gives each real client the mistyped addresses, and prints what the library reports as JSON. This is a separate
// process, so that a client that keeps reconnecting never gets DNS back.
import "../no-dns.ts";
import { inspect } from "node:util";
import { InMemorySpanExporter, SimpleSpanProcessor, TracerProvider } from "@opentelemetry/sdk-trace";
import { Redis as UpstashRedis } from "@upstash/redis";
import { Redis } from "ioredis";
import { Redis as Redis5 } from "ioredis5";
import postgres from "postgres";
import { createClient } from "redis";
import { database } from "../../../adapters/database.ts";
import { ioredis } from "../../../adapters/ioredis.ts";
import { mongodb } from "../../../adapters/mongodb.ts";
import { nodeRedis } from "../../../adapters/node-redis.ts";
import { upstash } from "../../../adapters/upstash.ts";
import { createLocks, type LockEvent, type Transport } from "../../../src/index.ts";
import { instrument } from "../../../src/otel.ts";
import { MongoClient } from "../../support/drivers/mongodb.ts";
import { createPool } from "../../support/drivers/mysql.ts";
import { poolAt } from "../../support/drivers/postgres.ts";
import { connectTurso, neon, postgres3 } from "../../support/drivers/sql.ts";
import { mistypedAddresses } from "./mistyped-addresses.ts";

export interface Report {
  client: string;
  mistake: string;
  /** The error, the events and the spans, as a logger would print them. */
  output: string;
}

interface Client {
  scheme: string;
  /** Creates the client, and returns a function that wraps it in its adapter. */
  create(address: string): () => Transport;
}

const ignore = (): void => {};
const token = "a-rest-token";

function client<T>(scheme: string, adapter: (client: T) => Transport, create: (address: string) => T): Client {
  return { scheme, create: (address) => adapter.bind(undefined, create(address)) };
}

const CLIENTS: Record<string, Client> = {
  "ioredis 6": client<Redis>("redis", ioredis, (url) => new Redis(url).on("error", ignore)),
  "ioredis 5": client<Redis5>("redis", ioredis, (url) => new Redis5(url).on("error", ignore)),
  "ioredis with host": client<Redis>("redis", ioredis, (host) => new Redis({ host }).on("error", ignore)),
  "node-redis": client<Parameters<typeof nodeRedis>[0]>("redis", nodeRedis, (url) => {
    const redis = createClient({ url }).on("error", ignore);
    redis.connect().catch(ignore);
    return redis;
  }),
  fetch: client("https", upstash, (url) => ({ url, token })),
  "@upstash/redis": client("https", upstash, (url) => new UpstashRedis({ url, token, retry: false })),
  pg: client("postgres", database, poolAt),
  "postgres.js 4": client("postgres", database, (url) => postgres(url)),
  "postgres.js 3": client("postgres", database, (url) => postgres3(url)),
  Neon: client("postgres", database, (url) => neon(url)),
  mysql2: client("mysql", database, (uri) => createPool({ uri })),
  Turso: client("libsql", database, (url) => connectTurso({ url })),
  MongoDB: client("mongodb", mongodb, (url) => new MongoClient(url, { serverSelectionTimeoutMS: 100 }).db("app")),
};

async function outputOf({ create }: Client, address: string): Promise<string> {
  let adapter: () => Transport;
  try {
    adapter = create(address);
  } catch {
    return "The client rejected the address before holdfast saw it.";
  }

  // Creating the other clients must not use up this one's wait.
  await Promise.resolve();

  const exporter = new InMemorySpanExporter();
  const tracer = new TracerProvider({ spanProcessors: [new SimpleSpanProcessor({ exporter })] }).getTracer("test");
  const otel = instrument({ tracer });
  const events: LockEvent[] = [];
  function onEvent(event: LockEvent): void {
    events.push(event);
    otel.onEvent(event);
  }

  const acquire = async () =>
    otel.traced(createLocks(adapter(), { onEvent })).acquire("job", { wait: "2s", commandTimeout: "2s" });
  const error = await acquire().catch((thrown) => thrown);

  const spans = exporter.getFinishedSpans().map((span) => [span.attributes, span.status, span.events]);
  return inspect({ error, events, spans }, { depth: 10 });
}

const reports = Object.entries(CLIENTS).flatMap(([name, each]) =>
  Object.entries(mistypedAddresses(each.scheme)).map(
    async ([mistake, address]): Promise<Report> => ({ client: name, mistake, output: await outputOf(each, address) }),
  ),
);
process.stdout.write(JSON.stringify(await Promise.all(reports)), () => process.exit());
