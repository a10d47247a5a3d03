import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, test } from "vitest";
import { mongoClientOptions, mongodb } from "../../../adapters/mongodb.ts";
import { loadMongoose } from "../../support/drivers/mongodb.ts";
import { getWithConda } from "../../support/install/conda.ts";
import { SERVERS } from "../../support/install/server-versions.ts";
import { type MongoServer, startMongoFrom } from "../../support/servers/mongodb.ts";
import { SHORT_SUITE } from "../../support/short-suite.ts";
import { testStoreConformance } from "../../support/stores/conformance.ts";
import type { Connection } from "../../support/stores/store.ts";
import { until } from "../../support/until.ts";
import { connect } from "../mongodb/client.ts";
import { expectOwnWrites } from "../mongodb/own-writes.ts";
import { PASSWORD, withLogin } from "./login.ts";

// A replica set that requires a password also requires a key for its members.
const folder = mkdtempSync(join(tmpdir(), "holdfast-oldest-"));
afterAll(() => rmSync(folder, { recursive: true }));
writeFileSync(join(folder, "key"), "members", { mode: 0o600 });

const SETUPS = {
  standalone: ["--auth"],
  "as a replica set": ["--replSet", "holdfast", "--oplogSize", "100", "--keyFile", join(folder, "key")],
};

const CLIENTS: Record<string, (url: string) => Promise<Connection>> = {
  "Mongoose, on the oldest driver": async (url) => {
    const connection = loadMongoose().createConnection(url, mongoClientOptions);
    return { transport: mongodb(connection), close: () => connection.close() };
  },
  "the newest driver": async (url) => connect(url, mongoClientOptions),
};

describe.each(SERVERS.MongoDB)("MongoDB %s", (version) => {
  describe.each(Object.entries(SETUPS))("%s", (_, args) => {
    let server: MongoServer;
    beforeAll(async () => {
      server = await startMongoFrom(await getWithConda(`mongodb=${version}`, "mongod"), ...args);
      if (args.includes("--replSet")) await server.admin({ replSetInitiate: {} });
      await until(async () => !!(await server.admin({ hello: 1 })).isWritablePrimary, "there was no primary");
      await server.admin({ createUser: "app", pwd: PASSWORD, roles: ["readWriteAnyDatabase"] });
    }, 300_000);
    afterAll(() => server?.stop());

    describe.each(Object.entries(CLIENTS))("with %s", (_, open) =>
      testStoreConformance(() => open(`${withLogin(server.url, "app")}?authSource=admin`), { only: SHORT_SUITE }),
    );

    if (args.includes("--replSet"))
      test("a holder reads its own writes", async () => {
        const url = `${withLogin(server.url, "app")}?authSource=admin`;
        await expectOwnWrites(connect(url).client);
      });
  });
});
