import { once } from "node:events";
import { globSync } from "node:fs";
import { format } from "node:util";
import { Redis } from "ioredis5";
import { expect, inject, onTestFinished, test } from "vitest";
import { blocksOf, pages, read, root } from "../../support/docs/markdown.ts";

const PASSWORD = "Made7upSecret4x";

/** The source of each `error` listener in code that uses ioredis. */
function listeners(): string[] {
  const samples = pages().flatMap((page) => blocksOf(page).map(({ code }) => code));
  const examples = globSync("examples/*/*.ts", { cwd: root }).map(read);
  const sources = [...samples, ...examples].filter((code) => /ioredis|bullmq/.test(code));
  return sources.flatMap((code) => code.match(/(?<=\.on\("(?:node )?error", ).*(?=\);)/g) ?? []);
}

test("the samples log a failed login on ioredis 5 without its password", async () => {
  const url = Object.assign(new URL(inject("redisUrl")), { username: "nobody", password: PASSWORD });
  const client = new Redis(url.href).on("error", () => {});
  onTestFinished(() => client.disconnect());
  const [error] = await once(client, "error");
  expect(format(error)).toContain(PASSWORD);

  const logs = listeners().map((listener) => new Function("console", `return ${listener}`)({ error: format })(error));

  expect(new Set(logs)).toEqual(new Set([error.message]));
});
