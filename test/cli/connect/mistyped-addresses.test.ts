// Ordinary mistakes in an address, against everything that the library and the CLI print or emit.
import { join } from "node:path";
import { beforeAll, describe, expect, test } from "vitest";
import { runCommand } from "../../support/processes/command.ts";
import { runInSharedProcess, startsProcesses } from "../support.ts";
import { mistypedAddresses, PASSWORD_PART } from "./mistyped-addresses.ts";
import type { Report } from "./mistyped-clients.ts";

startsProcesses({ preload: join(import.meta.dirname, "../no-dns.ts") });

describe("the library", () => {
  let reports: Report[];
  const outputOf = (client: string, mistake: string) =>
    reports.find((report) => report.client === client && report.mistake === mistake)?.output;

  beforeAll(async () => {
    const program = join(import.meta.dirname, "mistyped-clients.ts");
    reports = JSON.parse((await runCommand(process.execPath, [program], { env: {} })).stdout);
  });

  test("keeps the password out of errors, events and spans", () => {
    const leaks = reports.filter(({ output }) => PASSWORD_PART.test(output));

    expect(leaks.map(({ client, mistake }) => `${client}: ${mistake}`)).toEqual([]);
  });

  test.each(["ioredis 6", "node-redis", "pg", "postgres.js 4", "mysql2"])(
    "shows a well-formed host of %s",
    (client) => {
      expect(outputOf(client, "unknown host")).toContain("ENOTFOUND db.invalid");
    },
  );

  test.each([
    ["ioredis 6", "double quotes"],
    ["postgres.js 4", "unescaped /"],
    ["Neon", "libpq keywords"],
    ["fetch", "no host"],
  ])("says what to check for %s with %s", (client, mistake) => {
    expect(outputOf(client, mistake)).toMatch(/malformed address.*quotes.*percent-encode/);
  });
});

describe("the CLI", () => {
  test.each([
    ["--redis", "redis"],
    ["--redis", "https"],
    ["--database", "postgres"],
    ["--database", "mysql"],
    ["--database", "mongodb"],
  ])("neither crashes nor prints the password with %s %s:", async (flag, scheme) => {
    for (const [mistake, ADDRESS] of Object.entries(mistypedAddresses(scheme))) {
      for (const command of [["status"], ["doctor", "--json"]]) {
        const env = { ADDRESS, PGHOST: "db.invalid", UPSTASH_REDIS_REST_TOKEN: "a-rest-token" };
        const { code, stdout, stderr } = await runInSharedProcess([...command, flag, "ADDRESS"], env);

        expect(stdout + stderr, mistake).not.toMatch(PASSWORD_PART);
        expect([2, 3], `${mistake}: ${stderr}`).toContain(code);
      }
    }
  });

  test.each([
    ["redis:7599,ssl=True", 2, "malformed"],
    ["redis:7599,replica:7599", 2, "malformed"],
    ["redis:7599", 3, "ENOTFOUND redis"],
    ["redis://db.invalid/0,ssl=False", 2, "database number"],
    ["unix:///missing/env=dev/redis.sock", 3, "ENOENT /missing/env=dev/redis.sock"],
  ])("given %s, exits with %i and prints %j", async (address, code, text) => {
    const finished = await runInSharedProcess(["status", "--redis", address]);

    expect(finished).toMatchObject({ code, stderr: expect.stringContaining(text) });
  });

  const TOKEN = "tMade7upSecret4x0123456";

  test.each([
    { args: ["unlock", TOKEN] },
    { args: ["unlock", TOKEN], HOLDFAST_TOKEN: TOKEN },
    { args: ["extend", TOKEN, "5m"], HOLDFAST_TOKEN: TOKEN },
    { args: ["unlock", "job", `--token=${TOKEN}`] },
    { args: ["status", "--timeout", TOKEN] },
    { args: ["status", "--password=Made7up'Secret4x"] },
    { args: ["status", "-pMade7up"] },
    { args: ["db.invalid,password=Made7up"] },
    { args: [TOKEN] },
  ])("does not repeat the misplaced secret in %j", async ({ args, HOLDFAST_TOKEN = "" }) => {
    const { code, stdout, stderr } = await runInSharedProcess(args, {
      HOLDFAST_TOKEN,
      REDIS_URL: "redis://db.invalid",
    });

    expect(code).toBe(2);
    expect(stdout + stderr).not.toMatch(PASSWORD_PART);
  });
});
