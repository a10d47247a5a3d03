// Runs the Durable Objects page's examples in workerd.
import { expect, test } from "vitest";
import { findSample } from "../../support/docs/samples.ts";
import { SYNC_PATH, withWorkerLocks } from "../../support/docs/walkthroughs.ts";
import { startSample, walkthroughWorker } from "../../support/docs/worker-samples.ts";

test("the protected route responds with 400 to an invalid name, and with 401 to a missing token", async () => {
  const { fetchText } = await startSample(
    withWorkerLocks(findSample("docs/backends/durable-objects.md", "LOCKS_ADMIN_TOKEN")),
    undefined,
    {
      LOCKS_ADMIN_TOKEN: "secret",
    },
  );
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
  const [, binding = ""] =
    /binding = (.*);/.exec(findSample("docs/backends/durable-objects.md", ".jurisdiction(")) ?? [];
  const { fetchText } = await startSample(walkthroughWorker().replace("env.LOCKS", binding), undefined, variables);
  expect(await fetchText(SYNC_PATH, { method: "POST" })).toMatch(answer);
});
