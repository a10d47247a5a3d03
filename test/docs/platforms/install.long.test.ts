// Resolves the walkthroughs' test packages against the npm registry, without downloading them.
import { describe, expect, test } from "vitest";
import { findSample } from "../../support/docs/samples.ts";
import { NODE_PAGE, testCommandsOf, VERCEL_PAGE, WORKERS_PAGE } from "../../support/docs/walkthroughs.ts";
import { createEmptyProject } from "./packed-project.ts";

/** create-next-app writes this range, which Vitest refuses. */
const NEW_NEXT_APP = { situation: "in a new Next.js project", devDependencies: { "@types/node": "^20" }, flags: "" };

describe.for([
  ...[WORKERS_PAGE, VERCEL_PAGE, NODE_PAGE].map((page) => ({ page, commands: testCommandsOf(page).install })),
  { page: "Testing", commands: [findSample("docs/start/testing.md", "npm install").trim()] },
])("$page installs Vitest and Vite", { timeout: 600_000 }, ({ page, commands }) => {
  test.for([
    ...(page === VERCEL_PAGE ? [NEW_NEXT_APP] : []),
    { situation: "in a project that has Vite 7", devDependencies: { vite: "^7" }, flags: "" },
    { situation: "without installing peers, as Yarn does", devDependencies: {}, flags: "--legacy-peer-deps" },
  ])("$situation", async ({ devDependencies, flags }) => {
    const project = createEmptyProject();
    project.save("package.json", JSON.stringify({ devDependencies }));
    await project.install("npm install --package-lock-only");

    for (const command of commands) await project.install(`${command} --package-lock-only ${flags}`);

    const { packages } = JSON.parse(project.read("package-lock.json"));
    expect(Object.keys(packages)).toEqual(expect.arrayContaining(["node_modules/vitest", "node_modules/vite"]));
  });
});
