// A shared write relies on how the server locks a subquery or refuses an upsert, which may differ between versions.
import { afterAll, beforeAll, describe } from "vitest";
import { getWithConda } from "../../support/install/conda.ts";
import { SERVERS } from "../../support/install/server-versions.ts";
import { type MongoServer, startMongoFrom } from "../../support/servers/mongodb.ts";
import { testSharedReads } from "../../support/stores/shared-reads.ts";
import { testSharedWrites } from "../../support/stores/shared-writes.ts";
import { serverOf } from "../database/mysql/setup.ts";
import { sharesStatements } from "../database/mysql/sharing.ts";
import { createCollection } from "../mongodb/sharing.ts";

describe.each(SERVERS.MySQL)("sharing on MySQL %s", (version) => sharesStatements(serverOf(`MySQL ${version}`)));

describe.each(SERVERS.MongoDB)("sharing on MongoDB %s", (version) => {
  let server: MongoServer;
  beforeAll(async () => {
    server = await startMongoFrom(await getWithConda(`mongodb=${version}`, "mongod"));
  }, 300_000);
  afterAll(() => server?.stop());

  testSharedWrites(() => createCollection(server.url));
  testSharedReads(() => createCollection(server.url));
});
