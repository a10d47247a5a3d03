import { afterAll, describe, expect, onTestFinished, test } from "vitest";
import { classifyRedis } from "../../../src/backend/redis-errors.ts";
import { SCRIPTS } from "../../../src/protocol/all.ts";
import { getWithConda } from "../../support/install/conda.ts";
import { SERVERS } from "../../support/install/server-versions.ts";
import { type ConnectedTransport, REST_CLIENTS } from "../../support/redis/clients.ts";
import { testConformance } from "../../support/redis/conformance.ts";
import { type RespReply, respClient, sendOnce } from "../../support/redis/resp.ts";
import { spawnRedis } from "../../support/servers/redis-process.ts";
import { untilReplicating } from "../../support/servers/redis-replica.ts";
import { SHORT_SUITE } from "../../support/short-suite.ts";
import { overRest } from "../../support/upstash/over-rest.ts";
import { CLIENTS } from "../redis/replicas/clients.ts";
import { PASSWORD, withLogin } from "./login.ts";
import { receivesMessages } from "./notifications.ts";

const binary = await getWithConda(`redis-server=${SERVERS.Redis[0]}`, "redis-server");
const args = ["--requirepass", PASSWORD, "--masterauth", PASSWORD];
const primary = await spawnRedis(binary, { args });
const replica = await spawnRedis(binary, { args: [...args, "--replicaof", primary.host, `${primary.port}`] });
afterAll(() => Promise.all([primary.stop(), replica.stop()]));
const url = withLogin(primary.url, "");
await untilReplicating({ ...primary, url });

const runs = { only: SHORT_SUITE };

describe.each(Object.entries(CLIENTS))("%s", (_, open) => {
  async function connect(replicas: number): Promise<ConnectedTransport> {
    const { adapter, close } = await open(url);
    return { transport: adapter({ replicas }), close };
  }

  testConformance(() => connect(0), runs, url);
  receivesMessages(
    () => connect(0),
    (channel, message) => sendOnce(url, "PUBLISH", channel, message),
  );
  describe("with replicas: 1", () => testConformance(() => connect(1), runs, url));
});

describe("@upstash/redis", () => testConformance(overRest(REST_CLIENTS["@upstash/redis"]!), runs, url));

test("the oldest Redis gives a recognizable reason if it has no memory for a result", async () => {
  const { url, stop } = await spawnRedis(binary, { args: [] });
  onTestFinished(() => stop());
  const redis = respClient(url);
  onTestFinished(redis.close);
  await redis.send("SET", "lock", "token");
  await redis.send("CONFIG", "SET", "maxmemory", "1");

  const keys = ["lock", "record", "result"];
  const reply = await redis.send(
    "EVAL",
    SCRIPTS["result-release"],
    "3",
    ...keys,
    "token",
    "0",
    "",
    "",
    "60000",
    "1 =x",
  );
  const [outcome, , , reason = ""] = (reply as RespReply[]).map(String);
  expect(outcome).toBe("refused");
  expect(classifyRedis(new Error(reason.slice(1)))).toMatchObject({ kind: "capacity" });
});
