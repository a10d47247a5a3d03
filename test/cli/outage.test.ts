import { test } from "vitest";
import { serveHttp } from "../support/network/http.ts";
import {
  closedLater,
  fresh,
  holdfast,
  ownRedis,
  PREFIX,
  shared,
  start,
  startProxyTo,
  startsProcesses,
} from "./support.ts";

startsProcesses();

test.concurrent.for([
  ["run", "--quiet", "--", "true"],
  ["lock", "--json"],
])(
  "%s %s reports an outage during a long wait once, and acquires the lock afterwards",
  async ([verb = "", ...rest], { expect }) => {
    const name = fresh();
    await shared().send("SET", PREFIX + name, "x", "PX", "60000");
    let waits = false;
    const way = await startProxyTo(undefined, (bytes) => {
      waits ||= bytes.includes(name);
    });
    const running = start([
      verb,
      name,
      "--wait",
      "1h",
      "--redis",
      way.url,
      "--prefix",
      PREFIX,
      "--timeout",
      "2s",
      ...rest,
    ]);
    await expect.poll(() => waits, { message: "the command did not ask for the lock" }).toBe(true);
    way.blackhole(true);
    way.cut();
    await running.says("Retrying");
    await shared().send("DEL", PREFIX + name);
    way.cut();
    way.blackhole(false);
    const { code, stderr } = await running.finished;
    expect(code).toBe(0);
    if (verb === "run") expect(stderr).toMatch(new RegExp(`^holdfast: .*${name}.*\n$`));
    else expect(JSON.parse(stderr)).toEqual({ event: "retrying", name, message: expect.stringContaining(name) });
  },
);

test("run warns about a quorum's split votes even with --quiet, but not about a holder", async ({ expect }) => {
  const servers = await Promise.all([ownRedis(), ownRedis(), ownRedis()]);
  const flags = [...servers.flatMap(({ url }) => ["--redis", url]), "--max-ttl", "0", "--wait", "0", "--quiet"];
  for (const { client, port } of servers.slice(1)) {
    await client.send("SET", "lock:split", `vote ${port}`, "PX", "60000");
    await client.send("SET", "lock:held", "holder", "PX", "60000");
  }

  const run = (name: string) => holdfast(["run", name, ...flags, "--", "true"]);
  expect(await run("split")).toMatchObject({ code: 1, stderr: expect.stringContaining("the votes were split") });
  expect(await run("held")).toMatchObject({ code: 1, stderr: "" });
});

test.for(["status", "doctor"])("%s reports a used-up Upstash plan as such", async (command, { expect }) => {
  const body = JSON.stringify({ error: "ERR This database has reached current Fixed plan limits" });
  const { url } = closedLater(await serveHttp(async (_, __, response) => response.writeHead(403).end(body)));

  const env = { UPSTASH_REDIS_REST_URL: url, UPSTASH_REDIS_REST_TOKEN: "the-token" };
  const { code, stdout, stderr } = await holdfast([command], env);
  expect(code).toBe(3);
  expect(stdout + stderr).toContain("Upgrade the plan");
  expect(stderr).not.toContain("unreachable");
});
