/** Holds the clients in the samples of the backends' pages to the settings with which the faults are tested. */
import { expect, test } from "vitest";
import { findSample } from "../../support/docs/samples.ts";
import { MONGODB_CLIENTS } from "./clients/mongodb.ts";
import { REDIS_CLIENTS } from "./clients/redis.ts";
import { SQL_CLIENTS } from "./clients/sql.ts";

const CLIENTS = [...REDIS_CLIENTS, ...SQL_CLIENTS, ...MONGODB_CLIENTS];
const nameOf = ({ row, name }: (typeof CLIENTS)[number]) => (row ?? name).replace(/ over .*/, "");

/** The page and a part of the sample that creates each client. */
const SAMPLES: Record<string, [page: string, part: string]> = {
  ioredis: ["redis", "new Redis("],
  "@upstash/redis": ["upstash", "upstash(redis)"],
  pg: ["postgresql", "new Pool("],
  "postgres.js 4": ["postgresql", "postgres(url"],
  "@libsql/client": ["sqlite", "createClient("],
  "@tursodatabase/serverless": ["sqlite", "connect("],
  mysql2: ["mysql", "createPool("],
  MongoDB: ["mongodb", "new MongoClient("],
};

/** The manual says to use pg instead. */
const NOT_RECOMMENDED = "postgres.js 3";

const needSettings = CLIENTS.filter((client) => client.needs && nameOf(client) !== NOT_RECOMMENDED);

test.each(needSettings)("the manual's sample has the settings that $name needs", (client) => {
  const [page, part = ""] = SAMPLES[nameOf(client)] ?? [];
  const sample = findSample(`docs/backends/${page}.md`, part);

  for (const setting of Object.values(client.needs ?? {}).flat()) expect(sample).toContain(setting);
});
