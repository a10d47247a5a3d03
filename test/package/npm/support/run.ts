import { execFile } from "node:child_process";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { afterAll, vi } from "vitest";

// Compilers, bundlers and npm take seconds, and much longer on a busy machine.
vi.setConfig({ hookTimeout: 240_000, testTimeout: 240_000 });

const folders: string[] = [];
// Registered here instead of in `emptyFolder`, because a hook that is registered inside another hook never runs.
afterAll(() => Promise.all(folders.map((folder) => rm(folder, { recursive: true, force: true }))));

const execute = promisify(execFile);

/** Omits the variables that npm and vitest set for their children, which would affect the consumer's behavior. */
const environment: NodeJS.ProcessEnv = Object.fromEntries(
  Object.entries(process.env).filter(
    // npm needs NODE_EXTRA_CA_CERTS behind a proxy that has its own certificate.
    ([name]) => name === "NODE_EXTRA_CA_CERTS" || !/^(npm_|node_|vitest|vite_|test$|dev$|prod$)/i.test(name),
  ),
);

/** Runs a command in a folder and resolves to its stdout. On failure, the error message includes all its output. */
export async function run(
  folder: string,
  file: string,
  args: string[],
  env: Record<string, string> = {},
  timeout = 200_000,
): Promise<string> {
  try {
    const options = { cwd: folder, env: { ...environment, ...env }, maxBuffer: 2 ** 26, timeout };
    return (await execute(file, args, options)).stdout;
  } catch (error) {
    const { stdout = "", stderr = "", message } = error as { stdout?: string; stderr?: string; message: string };
    throw new Error(`${message}\n${stdout}\n${stderr}`);
  }
}

/** Creates a temporary folder outside the repository, so that nothing resolves to the repository's files. */
export async function emptyFolder(): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), "holdfast-consumer-"));
  folders.push(folder);
  return folder;
}
