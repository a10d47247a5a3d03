import { setTimeout as sleep } from "node:timers/promises";
import { expect, onTestFinished, test } from "vitest";
import { root } from "../../support/docs/markdown.ts";
import { findSample } from "../../support/docs/samples.ts";
import { BUN } from "../../support/processes/executables.ts";
import { startProcess } from "../../support/processes/start.ts";
import { freePort } from "../../support/servers/free-port.ts";
import { startRedis } from "../../support/servers/redis.ts";

const programFor = (url: string, setup: string): string => `
  import { RedisClient } from "bun";
  import { command } from "./adapters/command.ts";
  import { createLocks } from "./src/index.ts";

  const url = ${JSON.stringify(url)};
  const standard = new RedisClient(url);
  ${setup}
  const locks = createLocks(transport);
  const result = locks.request("job", { wait: "3m" }, () => "acquired");

  await standard.connect().catch(() => console.log("the default client gave up"));
  console.log(await result);
  process.exit();`;

test("Bun's client with the manual's options locks on a Redis that starts late", { timeout: 240_000 }, async () => {
  const port = await freePort();
  const program = programFor(`redis://127.0.0.1:${port}`, findSample("docs/backends/redis.md", "new RedisClient("));
  const application = startProcess(root, [BUN, "--eval", program]);
  await application.prints(/gave up/);
  await sleep(5000);

  const redis = await startRedis({ port });
  onTestFinished(() => redis.stop());

  expect(await application.succeeds()).toContain("acquired");
});
