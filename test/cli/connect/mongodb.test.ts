import { createLocks } from "holdfast";
import { mongodb } from "holdfast/mongodb";
import { afterAll, beforeAll, expect, test } from "vitest";
import { readDatabaseServer } from "../../../cli/connect/database-address.ts";
import { redactForeignText, type Server } from "../../../cli/connect/servers.ts";
import { examineMongo } from "../../../cli/doctor/mongodb.ts";
import { checkPersistence, type Hello, judgeServer } from "../../../cli/doctor/mongodb-server.ts";
import { MongoClient } from "../../support/drivers/mongodb.ts";
import { type MongoServer, startMongo } from "../../support/servers/mongodb.ts";
import { expectFailure, SECRET, startInProject } from "../project.ts";
import { expectMutualExclusion, expectScheduledRunOnce } from "../scenarios.ts";
import { runInSharedProcess, startsProcesses } from "../support.ts";
import { diagnose, onMongo } from "./mongodb.ts";

startsProcesses();

let server: MongoServer;
let client: InstanceType<typeof MongoClient>;

beforeAll(async () => {
  server = await startMongo();
  client = new MongoClient(server.url);
}, 300_000);

afterAll(async () => {
  await client?.close();
  await server?.stop();
});

test("run and an application exclude each other, in a project that has only Mongoose", async () => {
  await using locks = createLocks(mongodb(client.db()));
  await expectMutualExclusion((url, args) => onMongo(url, args, {}, "mongoose"), server.url, locks);
});

test("run --cron runs a job on one of three machines, once the server is reachable", async () => {
  await using locks = createLocks(mongodb(client.db()));
  await expectScheduledRunOnce(
    onMongo,
    `${server.url}${server.url.includes("?") ? "&" : "?"}directConnection=true`,
    locks,
  );
});

test("doctor tries every feature of a healthy server, and deletes only its own documents", async () => {
  await using locks = createLocks(mongodb(client.db(), { collection: "healthy" }), { prefix: "100%:" });
  await locks.acquire("job");
  const checks = ["clock", "primary", "persistence", "collection", "locks", "line", "semaphores", "listing"];
  const found = await diagnose(server.url, "--table", "healthy", "--prefix", "100%:");
  expect(found).toMatchObject({ code: 0, database: server.url });
  for (const check of checks) expect(found[check], check).toMatchObject({ status: "ok" });
  expect(found).not.toHaveProperty("messages");
  expect(await client.db().collection("healthy").countDocuments()).toBe(1);
});

test.each([
  ["orders", {}],
  ["events", { capped: true, size: 4096, max: 1 }],
])("doctor changes nothing in the application's collection %s with %j", async (name, options) => {
  const collection = await client.db().createCollection(name, options);
  await collection.insertOne({ paid: true });

  const found = await diagnose(server.url, "--table", name);

  expect(await collection.find().toArray()).toMatchObject([{ paid: true }]);
  expect(await collection.indexes()).toHaveLength(1);
  expect(found).toMatchObject({ code: 0, collection: { status: "warn" }, locks: { status: "note" } });
});

test("usage errors say what to do, without the password", async () => {
  const url = server.url.replace("//", `//me:${SECRET}@`);
  expectFailure(await startInProject(undefined, ["status", "--database", url], {}).finished, 2, "npm install mongodb");
  expectFailure(await runInSharedProcess(["status", "--redis", url]), 2, "is a MongoDB URL. Pass it to --database");
  const query = `?tlsCertificateKeyFilePassword=${SECRET}&authMechanismProperties=AWS_SESSION_TOKEN:${SECRET}`;
  expectFailure(await runInSharedProcess(["status", `--databse=${url}${query}`]), 2, "unknown option");
});

test("the label of a URL has no credentials, and messages that quote the URL lose them", () => {
  const read = (url: string) => readDatabaseServer({ redis: [], database: [url] }, {}) as Server;
  for (const address of ["mongodb://a:1,[::1]:2,c/app", "mongodb+srv://cluster.example.test/app"]) {
    const query = `?proxyPassword=${SECRET}&authMechanismProperties=AWS_SESSION_TOKEN:${SECRET}`;
    const url = address.replace("//", `//me:${SECRET}@`) + query;
    expect(read(url)).toMatchObject({ kind: "mongodb", url, label: address });
    expect(redactForeignText(url, [read(url)])).not.toContain(SECRET);
  }
  for (const password of ["p@ss", "12/x", "12#x", "12?x", "12?a=b"])
    expect(() => read(`mongodb://me:${password}@host/app`)).toThrow("%40");
});

test("doctor recognizes Atlas's code for a missing privilege", async () => {
  const message = "user is not allowed to do action [listCollections] on [test.]";
  const denied = Object.assign(new Error(message), { name: "MongoServerError", code: 8000 });
  const command = (request: object, database?: string) =>
    "listCollections" in request ? Promise.reject(denied) : client.db(database).command(request);
  const connection = {
    server: readDatabaseServer({ redis: [], database: [server.url] }, {}),
    database: "test",
    command,
  };
  const options = { prefix: "lock:", ttl: 30_000, timeout: 30_000, redact: String };
  const { findings } = await examineMongo(connection as never, options);
  expect(findings.at(-1)).toMatchObject({ check: "permissions", advice: expect.stringContaining("readWrite") });
});

test("doctor reports an arbiter, a router, and a storage engine without a disk", async () => {
  const hello: Hello = { localTime: new Date(), isWritablePrimary: true, setName: "set", arbiters: ["c:1"] };
  expect(judgeServer(hello, "8.0.0").at(-1)).toMatchObject({ check: "replicas", status: "note" });
  const inMemory = { command: async <Reply>() => ({ storageEngine: { persistent: false } }) as Reply };
  expect(await checkPersistence(inMemory, hello)).toMatchObject([{ status: "warn" }]);
  expect(await checkPersistence(inMemory, { ...hello, msg: "isdbgrid" })).toMatchObject([{ status: "note" }]);
});
