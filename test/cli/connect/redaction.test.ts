import { expect, test } from "vitest";
import { readRedisServers } from "../../../cli/connect/redis-address.ts";
import { redactForeignText } from "../../../cli/connect/servers.ts";
import { serveHttp } from "../../support/network/http.ts";
import { closedLater, holdfast, ownRedis, runInSharedProcess, startsProcesses } from "../support.ts";

startsProcesses();

const RARE = "x7Qp-2LmZ";

const withPassword = (url: string, password: string) => ({ REDIS_URL: url.replace("//", `//:${password}@`) });

test("a rejected login reads the same if the password is one of its words", async () => {
  const { url, client } = await ownRedis();
  await client.send("CONFIG", "SET", "requirepass", "another");

  for (const command of ["status", "doctor"]) {
    const expected = await runInSharedProcess([command], withPassword(url, RARE));
    expect(expected.code).toBe(3);
    for (const password of ["redis", "password", "127"]) {
      expect(await runInSharedProcess([command], withPassword(url, password))).toEqual(expected);
    }
  }
});

test("the library's errors keep a common word, but not a password that cannot be a coincidence", async () => {
  const { url, client } = await ownRedis();
  await client.send("ACL", "SETUSER", "default", ">lock", `>${RARE}`);
  await client.send("SET", `lock:${RARE}`, "other");
  const lock = (password: string) => runInSharedProcess(["lock", RARE, "--wait", "0"], withPassword(url, password));

  expect(await lock("lock")).toMatchObject({ code: 1, stderr: expect.stringContaining(`lock "${RARE}"`) });
  expect(await lock(RARE)).toMatchObject({ code: 1, stderr: expect.stringContaining('lock "<secret>"') });
});

// The timeouts must outlast a stall of the gateway. Each command retries until they end, so they run concurrently.
test.concurrent.for([["lock", "job", "--wait", "8s"], ["status", "--json"], ["doctor"]])(
  "%s redacts even a common word if a server repeats it",
  async (words) => {
    const token = "tiger";
    let answersPing = false;
    const gateway = closedLater(
      await serveHttp(async (_, command, response) => {
        const isPing = command.includes("PING");
        const body = isPing && answersPing ? { result: "PONG" } : { error: `LOADING the data of ${token}` };
        response.end(JSON.stringify(body));
      }),
    );

    for (answersPing of [false, true]) {
      const env = withPassword(gateway.url, token);
      const { stdout, stderr } = await holdfast([...words, "--timeout", "8s"], env);
      expect(stdout + stderr).toContain("the data of <secret>");
      expect(stdout + stderr).not.toContain(token);
    }
  },
);

test("doctor does not reveal a password by redacting it from its own findings or advice", async () => {
  const { url, client } = await ownRedis();
  // Words from a check that passes, a warning, and its advice.
  const passwords = ["test", "lock", "noeviction"];
  await client.send("CONFIG", "SET", "maxmemory", "1gb", "maxmemory-policy", "allkeys-lru");
  await client.send("ACL", "SETUSER", "default", ...passwords.map((password) => `>${password}`));

  for (const password of passwords) {
    const { stdout } = await runInSharedProcess(["doctor"], withPassword(url, password));
    expect(stdout).toContain(password);
    expect(stdout).not.toContain("<secret>");
  }
});

test.for([RARE, "tiger"])("doctor redacts the token %s from the second sentence of an error", async (token) => {
  const gateway = closedLater(
    await serveHttp(async (_, command, response) => {
      if (command.includes("PING")) response.end('{"result":"PONG"}');
      else response.writeHead(403).end(JSON.stringify({ error: `Not allowed. The token ${token} is read-only` }));
    }),
  );

  for (const flags of [[], ["--json"]]) {
    const { stdout, stderr } = await runInSharedProcess(["doctor", ...flags], withPassword(gateway.url, token));
    expect(stdout).toContain("The token <secret> is read-only");
    expect(stdout + stderr).not.toContain(token);
  }
});

test.for([
  ["getaddrinfo ENOTFOUND redis", "getaddrinfo ENOTFOUND redis"],
  ["getaddrinfo ENOTFOUND redis.other", "getaddrinfo ENOTFOUND <secret>.other"],
  ["WRONGPASS invalid username-password pair: redis", "WRONGPASS invalid username-password pair: <secret>"],
] as const)("if the password is the hostname, %j is printed as %j", ([text, printed]) => {
  expect(redactForeignText(text, readRedisServers(["redis://:redis@redis:6379"], {}))).toBe(printed);
});

test("the status of a REST error does not reveal that the token is one of its words", () => {
  const text = "HTTP 401: WRONGPASS invalid username-password pair";
  expect(redactForeignText(text, readRedisServers(["redis://:password@redis:6379"], {}))).toBe(text);
});
