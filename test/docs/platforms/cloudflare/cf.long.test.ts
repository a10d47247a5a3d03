// Follows docs/platforms/cf.md in a project from `cf init`, changing only the ports.
import { expect, test } from "vitest";
import { DEV_VARIABLES } from "../../../support/docs/dev-server.ts";
import { read } from "../../../support/docs/markdown.ts";
import { findSample } from "../../../support/docs/samples.ts";
import { findTable } from "../../../support/docs/tables.ts";
import {
  SYNC_PATH,
  syncsIn,
  WORKERS_PAGE,
  type WorkerAdapter,
  withStartLog,
  workerFiles,
} from "../../../support/docs/walkthroughs.ts";
import type { RunningProcess } from "../../../support/processes/start.ts";
import { freePort } from "../../../support/servers/free-port.ts";
import { createEmptyProject, type PackedProject } from "../packed-project.ts";

const CF_VERSION = "1.6";

const LONG = { timeout: 900_000 };
const PAGE = "docs/platforms/cf.md";
const TURN = ["syncing", "synced"];

/** Runs `cf init`, installs holdfast, and saves the files of the Workers walkthrough. */
async function createCfProject(adapter: WorkerAdapter): Promise<PackedProject> {
  const project = createEmptyProject();
  await project.install(`npx --yes cf@${CF_VERSION} init . --no-install --package-manager npm`);
  await project.run(`npm pkg set devDependencies.cf=${CF_VERSION}`);

  await project.pack();
  await project.install("npm install ./holdfast-*.tgz");
  const { "worker.ts": main = "", ...files } = workerFiles(adapter);
  project.save("src/index.ts", main);
  // The template's test belongs to the main file that this replaces.
  await project.run(`node -e 'fs.rmSync("test/index.test.ts")'`);
  for (const file of ["locks.ts", "shop.ts", "sync.ts", "sync.test.ts"]) {
    project.save(`src/${file}`, files[file] ?? "");
  }
  project.save("src/shop.ts", withStartLog(project.read("src/shop.ts")));
  return project;
}

/** Runs the page's commands that start the Worker, and stops it once `use` has finished. */
async function withWorker(
  project: PackedProject,
  use: (port: number, cf: RunningProcess) => Promise<void>,
): Promise<void> {
  // `cf dev` does not pass a port on to Vite.
  const port = await freePort();
  const original = project.read("vite.config.ts");
  const options = `[cloudflare({ inspectorPort: false })], server: { port: ${port}, strictPort: true }`;
  expect(original).toContain("[cloudflare()]");
  project.save("vite.config.ts", original.replace("[cloudflare()]", options));

  try {
    const cf = project.start(findSample(PAGE, "cf dev"));
    await cf.prints(new RegExp(`Local: .*:${port}`));
    await use(port, cf);

    process.kill(-cf.pid, "SIGINT");
    await cf.ended;
  } finally {
    project.save("vite.config.ts", original);
  }
}

/** The Worker starts, but its locked route fails. */
async function expectFailure(project: PackedProject, message: string): Promise<void> {
  await withWorker(project, async (port, cf) => {
    const response = await fetch(`http://localhost:${port}${SYNC_PATH}`, { method: "POST" });
    await response.text();

    expect(response.status).toBe(500);
    await expect.poll(() => cf.printed()).toContain(message);
  });
}

async function expectOneSync(project: PackedProject): Promise<void> {
  await withWorker(project, async (port, cf) => {
    const requests = findSample(WORKERS_PAGE, "curl").replace("8787", `${port}`);
    expect((await project.run(requests)).match(/Synced|Already syncing/g)?.sort()).toEqual([
      "Already syncing",
      "Synced",
    ]);
    await expect.poll(() => syncsIn(cf.printed())).toEqual(TURN);
  });
}

async function expectChecksToPass(project: PackedProject): Promise<void> {
  expect(await project.run("npm test")).toMatch(/Tests +1 passed \(1\)/);
  expect(await project.run("npx tsc --listFiles")).toContain("shop/cloudflare.config.ts");
}

const TEST_WITH_REAL_LOCKS = `import { exports } from "cloudflare:workers";
import { expect, test } from "vitest";
test("syncs", async () => {
  expect((await exports.default.fetch("http://localhost${SYNC_PATH}", { method: "POST" })).status).toBe(200);
});`;

/** The project's variables lead nowhere, so its test only passes if the script overrides them. */
async function expectCiScriptToPass(project: PackedProject, variables: string): Promise<void> {
  project.save(".dev.vars", variables.replace(/:\d+/, `:${await freePort()}`));
  project.save("src/sync.test.ts", TEST_WITH_REAL_LOCKS);
  project.save("ci.sh", read("examples/dev-in-ci/ci.sh"));

  expect(await project.run('PATH="$PATH:/usr/bin:/bin" bash ci.sh')).toMatch(/Tests +1 passed \(1\)/);
}

/** Runs the deploy command from the sample that contains `part`, without the login before it. */
function deployDryRun(project: PackedProject, part: string): Promise<string> {
  const [command] = /^npx cf deploy.*/m.exec(findSample(PAGE, part)) ?? [];
  return project.run(`${command} --dry-run`);
}

test("Supported versions names the cf that these tests use", () => {
  expect(findTable("docs/reference/versions.md", "`cf`").flat()).toContain(CF_VERSION);
});

test("on Upstash, the declarations give a cf project a lock, a passing test and its secrets", LONG, async () => {
  const project = await createCfProject("upstash");
  const devServer = project.start(`${findSample(WORKERS_PAGE, "holdfast dev").trim()} --port 0`);
  const [variables] = await devServer.prints(DEV_VARIABLES);
  project.save(".dev.vars", variables);
  await expectFailure(project, "Set LOCK_PREFIX");

  project.save("cloudflare.config.ts", findSample(PAGE, "bindings.secret"));
  await expectOneSync(project);
  await expectChecksToPass(project);
  await expectCiScriptToPass(project, variables);

  project.save(".env.holdfast.local", variables);
  const printed = await deployDryRun(project, "--secrets-file");
  expect(printed).toContain("env.UPSTASH_REDIS_REST_URL");
  expect(printed).toContain("env.UPSTASH_REDIS_REST_TOKEN");
});

test("on Durable Objects, the declarations give a cf project a lock, a passing test and its class", LONG, async () => {
  const project = await createCfProject("durableObject");
  await expectFailure(project, "cloudflare.config.ts");

  project.save("cloudflare.config.ts", findSample(PAGE, "bindings.durableObject"));
  await expectOneSync(project);

  await expectChecksToPass(project);

  expect(await deployDryRun(project, "cf deploy\n")).toMatch(/env\.LOCKS \(LocksObject.*Durable Object/);
});
