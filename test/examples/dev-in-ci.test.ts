import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { variablesIn } from "../support/docs/dev-server.ts";
import { root } from "../support/docs/markdown.ts";
import { startProcess } from "../support/processes/start.ts";

test("the CI script gives the tests a server, returns their exit code and stops the server", async () => {
  const project = mkdtempSync(join(tmpdir(), "holdfast-ci-"));
  onTestFinished(() => rmSync(project, { recursive: true }));
  mkdirSync(join(project, "node_modules/.bin"), { recursive: true });
  symlinkSync(join(root, "dist/cli/main.js"), join(project, "node_modules/.bin/holdfast"));
  const scripts = { test: 'holdfast run job --redis UPSTASH_REDIS_REST_URL -- sh -c "exit 7"' };
  writeFileSync(join(project, "package.json"), JSON.stringify({ scripts }));

  const ended = await startProcess(project, ["bash", join(root, "examples/dev-in-ci/ci.sh")]).ended;

  expect(ended).toMatchObject({ code: 7 });
  const { UPSTASH_REDIS_REST_URL: url = "" } = variablesIn(readFileSync(join(project, "dev.env"), "utf8"));
  await expect(fetch(url)).rejects.toMatchObject({ cause: { code: "ECONNREFUSED" } });
});
