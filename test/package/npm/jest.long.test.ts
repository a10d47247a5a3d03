import { mkdtemp, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { transformSync } from "esbuild";
import { beforeAll, describe, expect, inject, test } from "vitest";
import { MOCK_SUITE } from "../../support/docs/mock-suite.ts";
import { findSample, sampleAsCommonJs, samplesOf } from "../../support/docs/samples.ts";
import { NODE_PAGE } from "../../support/docs/walkthroughs.ts";
import { NODE } from "../../support/processes/executables.ts";
import { installedPackage } from "./support/project.ts";
import { run, setUpConsumerTests } from "./support/run.ts";

setUpConsumerTests();

/** Resolves to the folder of a project that has holdfast, Jest and these packages. */
async function installJestWith(packages: string[]): Promise<string> {
  const { folder } = await installedPackage();
  const args = ["install", "--prefer-offline", "--no-audit", "--no-fund", "jest@30.2.0", ...packages];

  await run(folder, "npm", args, {}, 500_000);
  return folder;
}

const TEST = `
const { createLocks } = require("holdfast");
const { ioredis } = require("holdfast/ioredis");
const { nodeRedis } = require("holdfast/node-redis");
const { Redis } = require("ioredis");
const { createClient } = require("redis");
const { REDIS, PREFIX } = process.env;

test.each([false, true])("concurrent callers get the lock with ioredis and node-redis (fair: %s)", async (fair) => {
  const one = new Redis(REDIS);
  const other = await createClient({ url: REDIS }).connect();
  for (const transport of [ioredis(one), nodeRedis(other)]) {
    const locks = createLocks(transport, { prefix: PREFIX, fair });
    const both = [1, 2].map((nth) => locks.request("x", () => nth));
    expect(await Promise.all(both)).toEqual([1, 2]);
    await locks.close();
  }
  one.disconnect();
  other.destroy();
});`;

const MOCKED = `
jest.mock("holdfast");
const { createLocks } = require("holdfast");

test("an automatic mock", () => {
  createLocks.mockReturnValue("mine");
  expect(createLocks()).toBe("mine");
});`;

test("a default Jest project can use each client, with and without fair, and can automock the package", {
  timeout: 600_000,
}, async () => {
  const folder = await installJestWith(["ioredis@6.2.0", "redis@6.4.0"]);
  await writeFile(join(folder, "lock.test.js"), TEST);
  await writeFile(join(folder, "mocked.test.js"), MOCKED);
  const env = { REDIS: inject("redisUrl"), PREFIX: `${inject("redisPrefix")}jest:` };
  await run(folder, NODE, ["node_modules/jest/bin/jest.js", "--rootDir", "."], env);
  expect(await run(folder, NODE, ["node_modules/jest/bin/jest.js", "--listTests"])).toMatch(/lock\.test\.js\n/);
});

/** The page's other tests, with the change that it names for Jest. */
const FURTHER_TESTS = samplesOf("docs/start/testing.md")
  .filter((code) => code.startsWith("test("))
  .map((code) => code.replace('vi.spyOn(shop, "syncShop")', "jest.mocked(syncShop)").replace("vi.fn", "jest.fn"))
  .map((code) => transformSync(code, { loader: "ts" }).code);

const WALKTHROUGH = {
  "try-sync.js": sampleAsCommonJs("try-sync.ts"),
  "locks.js": sampleAsCommonJs(NODE_PAGE, "// locks.ts"),
  "shop.js": sampleAsCommonJs(NODE_PAGE, "// shop.ts"),
  "locks.mock.js": findSample("locks.mock.js"),
  "locks.setup.js": findSample("locks.setup.js"),
  "try-sync.test.js": findSample("try-sync.test.js") + FURTHER_TESTS.join("\n"),
};

const ESM_TESTS = `import { jest } from "@jest/globals";
  import { locks, resetLocks } from "./locks.mock.js";

  const syncShop = jest.fn();
  jest.unstable_mockModule("./shop.js", () => ({ syncShop }));
  const { trySync } = await import("./try-sync.js");
  ${FURTHER_TESTS.join("\n")}`;

describe("in Jest, the manual's", { timeout: 600_000 }, () => {
  let folder: string;

  beforeAll(async () => {
    folder = await installJestWith([]);
  }, 600_000);

  /** Runs Jest on the walkthrough's files and these, and resolves to its JSON report. */
  async function runWalkthrough(files: Record<string, string>, config: object = {}): Promise<unknown> {
    const rootDir = await mkdtemp(join(folder, "shop-"));
    for (const [name, code] of Object.entries({ ...WALKTHROUGH, ...files })) await writeFile(join(rootDir, name), code);

    const settings = JSON.stringify({ rootDir, setupFiles: ["./locks.setup.js"], ...config });
    const args = ["node_modules/jest/bin/jest.js", "--json", "--config", settings];
    return JSON.parse(await run(folder, NODE, args));
  }

  test("moduleNameMapper installs the mock for ES modules", async () => {
    const rootDir = await mkdtemp(join(folder, "esm-"));
    const toJavaScript = (code: string) => transformSync(code, { loader: "ts" }).code;
    const files = {
      "package.json": '{ "type": "module" }',
      "jest.config.js": findSample("jest.config.js"),
      "locks.js": 'throw new Error("Set REDIS_URL");',
      "shop.js": toJavaScript(findSample(NODE_PAGE, "// shop.ts")),
      "locks.mock.js": findSample("locks.mock.ts"),
      "try-sync.js": toJavaScript(findSample("try-sync.ts")),
      "try-sync.test.js": ESM_TESTS,
    };
    for (const [name, code] of Object.entries(files)) await writeFile(join(rootDir, name), code);

    const args = ["--experimental-vm-modules", join(folder, "node_modules/jest/bin/jest.js"), "--json"];

    expect(JSON.parse(await run(rootDir, NODE, args))).toMatchObject({ numPassedTests: 3 });
  });

  test("mock works in hooks", async () => {
    const hooks = `const assert = require("node:assert/strict");
      const { closeLocks, locks, resetLocks } = require("./locks.mock");
      ${MOCK_SUITE}`;

    expect(await runWalkthrough({ "hooks.test.js": hooks })).toMatchObject({ numPassedTests: 7 });
  });

  test("test notices an early release", async () => {
    const code = WALKTHROUGH["try-sync.js"].replace("({ signal }) =>", "$& void");

    await expect(runWalkthrough({ "try-sync.js": code })).rejects.toThrow("● two requests take turns");
  });

  test("test ends an outage before the next test", async () => {
    const tests = `${WALKTHROUGH["try-sync.test.js"]}
      test("outage", () => void resetLocks({ maxAttempts: 1 }).next("fail", { times: Infinity }));
      test("existing", async () => expect(await trySync(42)).toBe(200));`;

    expect(await runWalkthrough({ "try-sync.test.js": tests })).toMatchObject({ numPassedTests: 6 });
  });

  test("test shares the application's modules with an existing setup file", async () => {
    const files = {
      "db.js": "globalThis.connections = (globalThis.connections ?? 0) + 1;",
      "shop.js": `${WALKTHROUGH["shop.js"]} require("./db");`,
      "setup.js": `require("./db");
        beforeEach(() => void require("./try-sync"));
        afterEach(() => expect(globalThis.connections).toBe(1));`,
    };
    const config = { setupFilesAfterEnv: ["./setup.js"] };

    expect(await runWalkthrough(files, config)).toMatchObject({ numPassedTests: 4 });
  });
});
