// The files that the walkthroughs have their reader save.
import { findSample, samplesOf } from "./samples.ts";

export const WORKERS_PAGE = "docs/platforms/cloudflare-workers.md";
export const NODE_PAGE = "docs/platforms/nodejs.md";
export const VERCEL_PAGE = "docs/platforms/vercel.md";
export const NEXT_PAGE = "docs/platforms/nextjs.md";
export const DENO_PAGE = "docs/platforms/deno.md";

/** The adapter in each section of the Workers walkthrough. */
export type WorkerAdapter = "durableObject" | "upstash";
export const WORKER_ADAPTERS: WorkerAdapter[] = ["durableObject", "upstash"];

/** The request that every walkthrough's route handles. */
export const SYNC_PATH = "/api/sync?shop=42";

/** Matches the timer that the stand-in work awaits. */
export const WORK_TIMER: RegExp = /new Promise\(.*setTimeout.*\)/;

/** Makes the stand-in work log `syncing 42` when it starts. It logs `synced 42` when it ends. */
export function withStartLog(code: string): string {
  return code.replace("await new Promise(", 'console.log("syncing", shop);\n  $&');
}

/** The starts and ends of that work in a process's output. */
export function syncsIn(printed: string): string[] {
  return printed.match(/sync(ing|ed)(?= \D*42)/g) ?? [];
}

/** A page's commands for its test: those that install packages, and the one that runs Vitest. */
export function testCommandsOf(page: string): { install: string[]; run: string } {
  const lines = findSample(page, "vitest run").trim().split("\n");
  return { install: lines.slice(0, -1), run: lines.at(-1) ?? "" };
}

export const NODE_LOCKS: string = findSample(NODE_PAGE, "// locks.ts");
const CLASS_EXPORT: string = findSample(WORKERS_PAGE, "export { LocksObject }");

/** The page's samples that start with their path in a comment, by path. Of two alternatives, it has the first. */
export function filesOf(page: string): Record<string, string> {
  const files: Record<string, string> = {};
  for (const code of samplesOf(page)) {
    const [, path] = /^\/\/ (\S+\.m?ts)\n/.exec(code) ?? [];
    if (path) files[path] ??= code;
  }
  return files;
}

export function workerLocks(adapter: WorkerAdapter): string {
  return findSample(WORKERS_PAGE, "// locks.ts", `createLocks(${adapter}`);
}

/** The configuration of a new Worker, with what the walkthrough adds to it. */
export function workerConfig(adapter: WorkerAdapter): Record<string, unknown> {
  const additions = findSample(WORKERS_PAGE, adapter === "durableObject" ? '"durable_objects"' : '"vars"');

  return { ...JSON.parse(findSample("docs/start/install.md", "compatibility_date")), ...JSON.parse(`{${additions}}`) };
}

/** The variables in the configuration of a Worker on Upstash. */
export const WORKER_VARS: Record<string, string> = workerConfig("upstash").vars as Record<string, string>;

/** Runs a Worker's tests in Cloudflare's plugin. */
export const PLUGIN_CONFIG: string = findSample("vitest.config.mts", "configPath");

/** The mock of Testing, and the setup file that installs it in Vitest. */
export const MOCK_FILES: Record<string, string> = {
  "locks.mock.ts": findSample("locks.mock.ts"),
  "locks.setup.ts": findSample("locks.setup.ts"),
};

/** Every file of a new Worker that has followed the walkthrough. */
export function workerFiles(adapter: WorkerAdapter): Record<string, string> {
  const files = filesOf(WORKERS_PAGE);

  return {
    ...files,
    "locks.ts": workerLocks(adapter),
    "worker.ts": files["worker.ts"] + (adapter === "durableObject" ? CLASS_EXPORT : ""),
    "wrangler.jsonc": JSON.stringify(workerConfig(adapter)),
  };
}

/** workerd would take an exported function for an entry point. */
function withoutFunctionExports(code: string): string {
  return code.replace(/^export (?=(async )?function)/gm, "");
}

/** The Worker as one module, optionally with another page's `locks.ts`. */
export function workerModule(adapter: WorkerAdapter, locksFile: string = workerLocks(adapter)): string {
  const files = workerFiles(adapter);
  const others = ["shop.ts", "sync.ts", "worker.ts"].map((path) => files[path]).join("");
  // `locks.ts` has already imported that type.
  const code = locksFile + others.replace(", type Locks }", " }");

  return withoutFunctionExports(code).replace(/^import .* from "\.\/.*\n/gm, "");
}

/** A fragment that uses the Worker's `getLocks`, as one module on Durable Objects. */
export function withWorkerLocks(fragment: string): string {
  return withoutFunctionExports(workerLocks("durableObject")) + CLASS_EXPORT + fragment;
}
