// Runs a few tests of `npm run test:live` against the emulator. live.long.test.ts runs all of them.
import { readFileSync } from "node:fs";
import { expect, onTestFinished, test } from "vitest";
import { startTcpProxy } from "../support/network/tcp-proxy.ts";
import { startGateway } from "./gateway.ts";
import { startEmulatorWithReplica } from "./replica.ts";
import { runLive, startEmulator, startLive } from "./run.ts";

const FEW = "release: a released lock is free";

test("it states its cost, tests each client and each assumption, and removes only its own keys", async () => {
  const { redis, variables } = await startEmulator();
  await redis.send("SET", "lock:application", "kept");
  const { code, output } = await runLive(variables, FEW);

  expect(output).toMatch(/will bill roughly \d+ commands[\s\S]*^ok /m);
  for (const client of ["fetch", "subscribe", "@upstash/redis"]) expect(output).toContain(`ok   ${client}, ${FEW}`);
  expect(output.split("Assumptions")[1]?.match(/^ok /gm)).toHaveLength(18);
  expect(code).toBe(0);
  expect(await redis.send("DBSIZE")).toBe(1);
  expect(await redis.send("EXISTS", "lock:application")).toBe(1);
});

test("it reports the assumptions that are false, although the suite passes with its fallbacks", async () => {
  const { redis, variables } = await startEmulator({ keyLocking: "refuse" });
  const { code, output } = await runLive(variables, FEW);

  expect(output.match(/(?<=^FAIL ).*/gm)).toEqual([
    "scripts accept the key-locking flag",
    "a script keeps that flag with its hash",
    "a script that runs by its hash reads the latest write",
    "a key-locked script can RENAME a key, which keeps its TTL",
    "a key-locked script can PUBLISH",
  ]);
  expect(code).toBe(1);
  expect(await redis.send("DBSIZE")).toBe(0);
});

test("it reports a database that drops the key-locking flag of a cached script", async () => {
  const { variables } = await startEmulator({ keyLocking: "accept without caching" });
  const { output } = await runLive(variables, "no such test");

  expect(output.match(/(?<=^FAIL ).*/gm)).toEqual(["a script keeps that flag with its hash"]);
});

test("it reports a key-locked script that cannot PUBLISH, and a rejected SCAN script", async () => {
  const { redis, rest, variables } = await startEmulator();
  await redis.send("ACL", "SETUSER", "default", "-publish");
  rest.faults.next("quota", { when: (command) => !!command[1]?.includes("'SCAN'") });
  const { output } = await runLive(variables, "no such test");

  expect(output.match(/(?<=^FAIL ).*/gm)).toEqual([
    "a key-locked script can PUBLISH",
    "the SCAN script runs without keys",
  ]);
});

test("it reports a database without RENAME", async () => {
  const { redis, variables } = await startEmulator();
  await redis.send("ACL", "SETUSER", "default", "-rename");
  const { output } = await runLive(variables, "no such test");

  expect(output.match(/(?<=^FAIL ).*/gm)).toEqual(["a key-locked script can RENAME a key, which keeps its TTL"]);
});

test("it passes on a database whose replica lags, and leaves no key there", async () => {
  const { redis, variables } = await startEmulatorWithReplica();
  const { code, output } = await runLive(variables, "fetch, keys:");

  expect(output).toMatch(/^ok {3}fetch, keys:/m);
  expect(output.match(/^FAIL .*\n.*/gm)).toBeNull();
  expect(code).toBe(0);
  // DBSIZE also counts expired keys, which a scan of the replica does not remove.
  expect(await redis.send("KEYS", "*")).toEqual([]);
});

test("it reports a database whose replica serves a script that runs by its hash", async () => {
  const { variables } = await startEmulatorWithReplica({ servesHashes: true });
  const { output } = await runLive(variables, "no such test");

  expect(output.match(/(?<=^FAIL ).*/gm)).toEqual(["a script that runs by its hash reads the latest write"]);
});

test("it reports a database that sends an empty table as an object", async () => {
  const variables = await startGateway(await startEmulator(), { rewrite: (body) => body.replace(":[]", ":{}") });
  const { code, output } = await runLive(variables, "no such test");

  expect(output.match(/(?<=^FAIL ).*/gm)).toEqual(["a script's empty table arrives as []"]);
  expect(code).toBe(1);
});

test.for([
  { offersHttp2: true, answer: "yes" },
  { offersHttp2: false, answer: "no" },
])("it says $answer about HTTP/2, and passes", async ({ offersHttp2, answer }) => {
  const variables = await startGateway(await startEmulator(), { offersHttp2 });
  const { code, output } = await runLive(variables, "no such test");

  expect(/HTTP\/2\? (\w+)/.exec(output)?.[1]).toBe(answer);
  expect(code).toBe(0);
});

test("it reports what SET returns, and passes although one answer is unknown", async () => {
  const { rest, variables } = await startEmulator();
  rest.faults.next("error", { text: "ERR syntax error", when: (command) => command[4] === "GET" });
  const { code, output } = await runLive(variables, "no such test");

  expect(output).toContain("if the key exists? unknown (ERR syntax error)");
  expect(output).toContain("to a script? a table");
  expect(code).toBe(0);
});

test("it removes its keys after Ctrl-C, which arrives twice where sh is bash", async () => {
  const { redis, variables } = await startEmulator();
  const live = startLive({ ...variables, npm_config_script_shell: "bash" });
  await expect.poll(() => redis.send("DBSIZE")).toBeGreaterThan(0);

  live.interrupt();
  await expect.poll(live.output).toContain("Finishing");
  // The system merges two signals that arrive together, so send one that it cannot merge.
  live.interrupt();

  expect((await live.ended).output).toMatch(/\d+ passed, 0 failed\n$/);
  expect(await redis.send("DBSIZE")).toBe(0);
});

test("if it cannot remove its keys, it names them and still prints its totals", async () => {
  const { rest, variables } = await startEmulator();
  rest.faults.next("quota", { when: ([name]) => name === "SCAN" });
  const { code, output } = await runLive(variables, "no such test");

  expect(output).toMatch(/max requests limit exceeded.*\*holdfast-test-\w+:\*.*\n18 passed, 1 failed\n$/);
  expect(code).toBe(1);
});

test("a month of scheduled runs fits into Upstash's free plan", async () => {
  const { variables } = await startEmulator();
  const { output } = await runLive({ ...variables, UPSTASH_REDIS_REST_TOKEN: "wrong" });
  const commandsPerRun = Number(/roughly (\d+) commands/.exec(output)?.[1]);

  const workflow = readFileSync(new URL("../../.github/workflows/live.yml", import.meta.url), "utf8");
  const isWeekly = /cron: "\d+ \d+ \* \* \d"/.test(workflow);
  expect(commandsPerRun * (isWeekly ? 5 : 31)).toBeLessThan(500_000);
});

test("with a wrong token, it stops without showing it", async () => {
  const { variables } = await startEmulator();
  const { code, output } = await runLive({ ...variables, UPSTASH_REDIS_REST_TOKEN: "wrong-secret" });

  expect(output).toContain("Check its URL and token");
  expect(output).not.toMatch(/wrong-secret|^FAIL/m);
  expect(code).toBe(1);
});

test("without a variable, it says what to set and contacts nothing", async () => {
  const { rest } = await startEmulator();
  const proxy = await startTcpProxy(Number(new URL(rest.url).port));
  onTestFinished(proxy.close);
  const { code, output } = await runLive({ UPSTASH_REDIS_REST_URL: `http://127.0.0.1:${proxy.port}` });

  expect(output).toMatch(/^Set UPSTASH_REDIS_REST_TOKEN, .*\n$/);
  expect(proxy.accepted).toBe(0);
  expect(code).toBe(1);
});
