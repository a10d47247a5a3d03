import { expect, onTestFinished, test } from "vitest";
import { classifyRedis } from "../../../src/backend/redis-errors.ts";
import { SCRIPTS } from "../../../src/protocol/all.ts";
import { getWithConda } from "../../support/install/conda.ts";
import { SERVERS } from "../../support/install/server-versions.ts";
import { type RespReply, respClient } from "../../support/redis/resp.ts";
import { spawnRedis } from "../../support/servers/redis-process.ts";

const binary = await getWithConda(`redis-server=${SERVERS.Redis[0]}`, "redis-server");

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
