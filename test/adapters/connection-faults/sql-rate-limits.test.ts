import { afterAll } from "vitest";
import { database } from "../../../adapters/database.ts";
import {
  connectTurso,
  createLibsqlClient,
  createTursoCompatClient,
  neon,
  neonConfig,
} from "../../support/drivers/sql.ts";
import { SECRET } from "./entries.ts";
import { testRateLimit } from "./rate-limits.ts";

const { fetchEndpoint, fetchFunction } = neonConfig;
afterAll(() => void Object.assign(neonConfig, { fetchEndpoint, fetchFunction }));
neonConfig.fetchEndpoint = (host, port) => `http://${host}:${port}/sql`;
neonConfig.fetchFunction = undefined;

testRateLimit("Neon over HTTP", (url) => database(neon(`postgres://locks:${SECRET}@${new URL(url).host}/postgres`)));

// These clients report the status only if the body has no `message`.
const BODIES = ["JSON", "HTML", "no body"] as const;
testRateLimit("@libsql/client", (url) => database(createLibsqlClient({ url })), BODIES);
testRateLimit("@tursodatabase/serverless", (url) => database(connectTurso({ url })), BODIES);
testRateLimit("@tursodatabase/serverless/compat", (url) => database(createTursoCompatClient({ url })), BODIES);
