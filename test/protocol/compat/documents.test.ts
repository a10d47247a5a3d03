import { afterAll } from "vitest";
import { MongoClient } from "../../support/drivers/mongodb.ts";
import { startMongo } from "../../support/servers/mongodb.ts";
import { testRollingDeploy } from "./rolling-deploy.ts";

const server = await startMongo();
const client = new MongoClient(server.url);
afterAll(() => client.close().finally(server.stop));

testRollingDeploy("MongoDB", ({ createLocks, mongodb }) => createLocks(mongodb(client.db())));
