import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { NODE } from "../../support/processes/executables.ts";
import { type Service, startProcess, startService } from "../../support/processes/start.ts";
import { deployed } from "./deployed.ts";
import { addEntryPoints } from "./next-fixtures.ts";
import { addSamples } from "./next-samples.ts";

export const next = (...args: string[]): string[] => [NODE, "node_modules/next/dist/bin/next", ...args];
export const QUIET: Record<string, string> = { NEXT_TELEMETRY_DISABLED: "1" };
export const LONG: { timeout: number } = { timeout: 600_000 };

interface BuiltExample {
  app: ReturnType<typeof deployed>;
  instance(env: Record<string, string>): Promise<Service>;
  manifest(name: string): Record<string, object>;
}

/** Adds the test that builds the example app together with the code in docs/platforms/nextjs.md. Later tests can serve it. */
export function builtExample(): BuiltExample {
  const app = deployed("vercel-next", { whole: true });
  const manifest: BuiltExample["manifest"] = (name) =>
    JSON.parse(readFileSync(join(app.folder, `.next/server/${name}-manifest.json`), "utf8"));

  test("Next.js builds the examples for the Node runtime without their environment variables", LONG, async () => {
    addSamples(app.folder);
    addEntryPoints(app.folder);
    expect(await startProcess(app.folder, next("build"), QUIET).succeeds()).toMatch(/Cache Components/i);
    expect(manifest("middleware").functions).toEqual({});
    expect(Object.keys(manifest("middleware").middleware ?? {})).toEqual(["/"]);
  });

  const instance: BuiltExample["instance"] = (env) =>
    startService(app.folder, next("start", "--hostname", "127.0.0.1"), {
      ...QUIET,
      ...app.upstash,
      ...env,
    });
  return { app, instance, manifest };
}
