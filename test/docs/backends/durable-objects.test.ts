// Runs the Durable Objects page's examples in workerd, and its steps for a shared class with Wrangler.
import { expect, test } from "vitest";
import { findSample } from "../../support/docs/samples.ts";
import { SYNC_PATH, withWorkerLocks, workerConfig, workerFiles, workerLocks } from "../../support/docs/walkthroughs.ts";
import { createProject } from "../../support/docs/worker-project.ts";
import { startSample, walkthroughWorker } from "../../support/docs/worker-samples.ts";
import { freePort } from "../../support/servers/free-port.ts";

const PAGE = "docs/backends/durable-objects.md";

test("the protected route responds with 400 to an invalid name, and with 401 to a missing token", async () => {
  const { fetchText } = await startSample(withWorkerLocks(findSample(PAGE, "LOCKS_ADMIN_TOKEN")), undefined, {
    LOCKS_ADMIN_TOKEN: "secret",
  });
  const headers = { authorization: "Bearer secret" };
  for (const method of ["GET", "DELETE"]) {
    expect(await fetchText("/locks/100%", { method })).toBe("401 ");
    for (const name of ["100%", "%ff", "x".repeat(5000)])
      expect(await fetchText(`/locks/${name}`, { method, headers })).toMatch(/^400 /);
  }
  expect(await fetchText("/locks/100%25", { headers })).toMatch(/^200 .*"100%"/);
  expect(await fetchText("/locks/100%25", { method: "DELETE", headers })).toBe('200 {"freed":false}');
});

test.each([
  [{ LOCAL: "1" }, /^200 Synced/],
  [{}, /^500 .*jurisdiction/is],
])("the jurisdiction example behaves as documented in a local run with %j", async (variables, answer) => {
  const [, binding = ""] = /binding = (.*);/.exec(findSample(PAGE, ".jurisdiction(")) ?? [];
  const { fetchText } = await startSample(walkthroughWorker().replace("env.LOCKS", binding), undefined, variables);
  expect(await fetchText(SYNC_PATH, { method: "POST" })).toMatch(answer);
});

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
