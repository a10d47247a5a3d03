import { afterAll, beforeAll } from "vitest";
import { type MongoServer, startMongo } from "../../support/servers/mongodb.ts";
import type { Store } from "../../support/stores/store.ts";

/** Runs a standalone server for the tests of this file. */
export function standalone(...args: string[]): Store<MongoServer> {
  let server: MongoServer;
  beforeAll(async () => {
    server = await startMongo(...args);
  });
  afterAll(() => server?.stop());
  return { client: new URL("client.ts", import.meta.url), server: () => server };
}
