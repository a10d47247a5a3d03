import { writeFileSync } from "node:fs";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { MongoClient } from "../../support/drivers/mongodb.ts";
import {
  type MongoReplicaSet,
  type MongoServer,
  startMongo,
  startMongoReplicaSet,
} from "../../support/servers/mongodb.ts";
import { expectFailure, SECRET } from "../project.ts";
import { expectLockManaged, expectOutageHandled } from "../scenarios.ts";
import { freshFile, startsProcesses } from "../support.ts";
import { diagnose, onMongo } from "./mongodb.ts";

startsProcesses();

const has = (text: string) => expect.stringContaining(text);
const [ok, note, warn, fail] = ["ok", "note", "warn", "fail"].map((status) => ({ status }));

describe("on a server that requires a login", () => {
  let server: MongoServer;
  let root: InstanceType<typeof MongoClient>;
  const as = (user: string, password = SECRET) => server.url.replace("//", `//${user}:${password}@`);

  beforeAll(async () => {
    server = await startMongo("--auth");
    await server.admin({ createUser: "root", pwd: SECRET, roles: ["root"] });
    root = new MongoClient(`${as("root")}?authSource=admin`);
    await root.db().command({ createUser: "app", pwd: SECRET, roles: ["readWrite"] });
    await root.db().command({ createUser: "reader", pwd: SECRET, roles: ["read"] });
  }, 300_000);

  afterAll(async () => {
    await root?.close();
    await server?.stop();
  });

  const collections = (name: string) => root.db().listCollections({ name }).toArray();

  test("status, reset and doctor create no collection, and every command uses --table", async () => {
    // The options of a URL from Atlas, and some that the application may have added.
    const url = `${as("app")}?appName=Cluster0&retryWrites=true&minPoolSize=5&readPreference=secondaryPreferred`;
    const cli = (...args: string[]) => onMongo(url, ["--table", "other", ...args]).finished;
    expect(await cli("status")).toMatchObject({ code: 0, stdout: has(`in other on ${server.url} `) });
    expect(await cli("reset", "job", "--yes")).toMatchObject({
      code: 0,
      stderr: expect.not.stringContaining("SELECT"),
    });
    expect(await diagnose(url, "--table", "other")).toMatchObject({ code: 0, collection: note, locks: note });
    expect(await collections("other")).toEqual([]);

    const token = (await cli("lock", "job", "1m", "--owner", "me")).stdout.trim();
    expect(await collections("other")).toHaveLength(1);
    await expectLockManaged(cli, token);
    expect(await collections("holdfast_locks")).toEqual([]);
  });

  test("errors name the cause, without the password", async () => {
    const status = (url: string, ...args: string[]) => onMongo(url, ["status", ...args]).finished;
    expectFailure(await status(as("app", `${SECRET}!`)), 3, /rejected the login: .*authSource/);
    expectFailure(await status(server.url), 3, "readWrite");
    expectFailure(await status(`${as("app")}?nonsense=1`), 2, "the driver rejected the URL in MONGODB_URI");
    expectFailure(await status(as("app"), "--table", "$"), 2, "invalid --table");
    expectFailure(await status(`${as("app")}?tls=true`, "--timeout", "2s"), 3, "Check tls");
  });

  test("run terminates COMMAND when the server stops responding", () => expectOutageHandled(onMongo, as("app")));

  test("doctor reports a capped collection, a missing TTL index and missing privileges", async () => {
    await root.db().createCollection("capped", { capped: true, size: 4096 });
    await root.db().createCollection("bare");
    expect(await diagnose(as("app"), "--table", "capped")).toMatchObject({ collection: warn });
    const bare = await diagnose(as("reader"), "--table", "bare");
    expect(bare).toMatchObject({ code: 1, collection: { found: has("TTL index") }, locks: fail });
    expect(bare.persistence).toMatchObject({ ...note, advice: has("clusterMonitor") });
    await root.db().collection("orders").insertOne({ paid: true });
    expect(await diagnose(as("reader"), "--table", "orders")).toMatchObject({ code: 1, permissions: fail });
    expect(await diagnose(server.url)).toMatchObject({ code: 1, permissions: fail });
    expect(await diagnose(as("nobody"))).toMatchObject({ code: 3, reachable: { advice: has("username") } });
  });
});

describe("on a replica set", () => {
  let set: MongoReplicaSet;

  beforeAll(async () => {
    set = await startMongoReplicaSet(2);
  }, 300_000);

  afterAll(() => set?.stop());

  test("a list of hosts and an SRV record lead to the same locks", async () => {
    // Replaces DNS, so that no lookup leaves this machine.
    const preload = `${freshFile()}.cjs`;
    const records = set.members.map(({ port }) => ({ name: "member.example.test", port }));
    writeFileSync(
      preload,
      `const dns = require("node:dns");
      dns.promises.resolve = async (name, type) => {
        if (type === "TXT") return [["replicaSet=holdfast"]];
        if (name === "_mongodb._tcp.cluster.example.test") return ${JSON.stringify(records)};
        throw new Error("querySrv ENOTFOUND " + name);
      };
      dns.promises.resolveSrv = (name) => dns.promises.resolve(name, "SRV");
      dns.promises.resolveTxt = (name) => dns.promises.resolve(name, "TXT");`,
    );
    const env = { NODE_OPTIONS: `--require ${preload} --import ${new URL("../loopback-dns.ts", import.meta.url)}` };
    const status = (host: string) => onMongo(`mongodb+srv://${host}/test?tls=false`, ["status", "job"], env).finished;
    expect(await onMongo(set.url, ["lock", "job", "5m"]).finished).toMatchObject({ code: 0 });
    expect(await status("cluster.example.test")).toMatchObject({ code: 0, stdout: has("held") });
    expectFailure(await status(`me:${SECRET}@typo.example.test`), 3, "SRV records");
  });

  test("doctor fails on a secondary, and warns if a majority does not mean the journal", async () => {
    const [primary, secondary] = set.members as [MongoServer, MongoServer];
    expect(await diagnose(set.url)).toMatchObject({ code: 0, replicas: ok, persistence: ok });
    expect(await diagnose(`${secondary.url}?directConnection=true`)).toMatchObject({ code: 1, primary: fail });
    const { config } = (await primary.admin({ replSetGetConfig: 1 })) as { config: { version: number } };
    const changed = { ...config, version: config.version + 1, writeConcernMajorityJournalDefault: false };
    await primary.admin({ replSetReconfig: changed });
    // Without a collection there are no test locks, which would wait for replication to resume.
    expect(await diagnose(set.url, "--table", "none")).toMatchObject({ code: 0, persistence: warn });
  });
});
