// Runs the script of examples/dev-in-ci, with a plain command and with a Worker in Cloudflare's Vitest plugin.
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { devVarsFor, variablesIn } from "../support/docs/dev-server.ts";
import { read, root } from "../support/docs/markdown.ts";
import { PLUGIN_CONFIG, SYNC_PATH, workerConfig, workerModule } from "../support/docs/walkthroughs.ts";
import { createProject } from "../support/docs/worker-project.ts";
import { startMockService } from "../support/network/mock-service.ts";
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

const WORKER_TEST = `import { env, exports } from "cloudflare:workers";
import { expect, test } from "vitest";
test("syncs", { timeout: 60_000 }, async () => {
  expect(env.OWN_SECRET).toBe("kept");
  expect(env.CI_SECRET).toBeUndefined();
  expect(await (await exports.default.fetch("http://localhost${SYNC_PATH}", { method: "POST" })).text()).toContain("Synced");
});`;

test.each([
  { folder: ".", config: "wrangler.jsonc", envFile: ".env" },
  { folder: "apps/shop", config: "wrangler.json", envFile: ".dev.vars" },
])("the CI script overrides only our two variables in $folder/$envFile", async ({ folder, config, envFile }) => {
  const otherDatabase = await startMockService(() => ({ status: 401, body: "" }));
  const { run } = createProject({
    "package.json": JSON.stringify({ type: "module", scripts: { test: `cd ${folder} && vitest run` } }),
    "ci.sh": read("examples/dev-in-ci/ci.sh"),
    [`${folder}/${config}`]: JSON.stringify(workerConfig("upstash")),
    [`${folder}/${envFile}`]: `${devVarsFor(otherDatabase.url)}OWN_SECRET=kept`,
    [`${folder}/vitest.config.mts`]: PLUGIN_CONFIG.replace("wrangler.jsonc", config),
    [`${folder}/worker.ts`]: workerModule("upstash"),
    [`${folder}/worker.test.ts`]: WORKER_TEST,
  });

  expect(await run("CI_SECRET=hidden bash ci.sh")).toMatch(/Tests +1 passed \(1\)/);
  expect(otherDatabase.calls).toEqual([]);
});
