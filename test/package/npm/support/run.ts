import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, vi } from "vitest";
import { runCommand } from "../../../support/processes/command.ts";

const folders: string[] = [];

/** Raises the calling test file's timeouts, and removes its temporary folders when it ends. */
export function setUpConsumerTests(): void {
  // Compilers, bundlers and npm take seconds, and much longer on a busy machine.
  vi.setConfig({ hookTimeout: 240_000, testTimeout: 240_000 });

  // Registered here instead of in `emptyFolder`, because a hook that is registered inside another hook never runs.
  afterAll(() => Promise.all(folders.splice(0).map((folder) => rm(folder, { recursive: true, force: true }))));
}

/** Omits the variables that npm and vitest set for their children, which would affect the consumer's behavior. */
const environment: NodeJS.ProcessEnv = Object.fromEntries(
  Object.entries(process.env).filter(
    // npm needs NODE_EXTRA_CA_CERTS behind a proxy that has its own certificate.
    ([name]) => name === "NODE_EXTRA_CA_CERTS" || !/^(npm_|node_|vitest|vite_|test$|dev$|prod$)/i.test(name),
  ),
);

/** Runs a command in a folder with a consumer's environment, and resolves to its stdout. */
export async function run(
  folder: string,
  file: string,
  args: string[],
  env: Record<string, string> = {},
  timeout = 200_000,
): Promise<string> {
  const { stdout } = await runCommand(file, args, { cwd: folder, env: { ...environment, ...env }, timeout });
  return stdout;
}

/** The start of a folder's name with a space and a letter outside ASCII. */
export const AWKWARD_NAME = "holdfast café ";

/** Creates a temporary folder outside the repository, so that nothing resolves to the repository's files. */
export async function emptyFolder(name = "holdfast-consumer-"): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), name));
  folders.push(folder);
  return folder;
}
