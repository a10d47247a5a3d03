// Follows the Durable Objects page's steps for a class that has a Worker of its own.
import { expect, test } from "vitest";
import { findSample } from "../../support/docs/samples.ts";
import { SYNC_PATH, workerConfig, workerFiles, workerLocks } from "../../support/docs/walkthroughs.ts";
import { freePort } from "../../support/servers/free-port.ts";
import { createProject } from "./project.ts";

const PAGE = "docs/backends/durable-objects.md";

test("the second Worker builds, and holds the locks of an application that does not export the class", async () => {
  const config = { ...workerConfig("upstash"), ...JSON.parse(`{${findSample(PAGE, "script_name")}}`) };
  const { run, start } = createProject({
    ...workerFiles("upstash"),
    "locks.ts": workerLocks("durableObject"),
    "wrangler.jsonc": JSON.stringify(config),
    "locks-worker/index.ts": findSample("locks-worker/index.ts"),
    "locks-worker/wrangler.jsonc": findSample(PAGE, '"exports"'),
  });
  const [deploy, dev] = findSample(PAGE, "wrangler dev").replaceAll("npx ", "").split("\n");
  expect(await run(`${deploy} --dry-run`)).toContain("Total Upload");

  const port = await freePort();
  await start(`${dev} --ip 127.0.0.1 --port ${port} --inspector-port ${await freePort()}`).prints(/Ready on/);
  const response = await fetch(`http://127.0.0.1:${port}${SYNC_PATH}`, { method: "POST" });

  expect(await response.text()).toBe("Synced\n");
});
