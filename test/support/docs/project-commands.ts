// Runs a walkthrough's commands in the reader's project.
import { join } from "node:path";
import { NODE } from "../processes/executables.ts";
import { startProcess } from "../processes/start.ts";
import { root } from "./markdown.ts";
import { findSample } from "./samples.ts";
import { WORK_TIMER } from "./walkthroughs.ts";

export const TSX: string = join(root, "test/docs/node_modules/.bin/tsx");

/** Resolves to the summary of the tests, such as "3 passed". The default flags allow for a busy machine. */
export async function runVitest(
  folder: string,
  flags: string[] = ["--testTimeout", "60000"],
): Promise<string | undefined> {
  const vitest = [NODE, join(root, "node_modules/vitest/vitest.mjs"), "run", ...flags];
  const printed = await startProcess(folder, vitest, { XDG_DATA_HOME: folder }).succeeds();

  return /Tests +(.*) \(/.exec(printed)?.[1];
}

/** Resolves to the type errors, with the settings that the manual gives a Node.js project. */
export async function checkTypes(folder: string): Promise<string> {
  const tsc = [NODE, join(root, "node_modules/typescript/bin/tsc")];
  await startProcess(folder, [...tsc, "--init", "--types", "node", "--rewriteRelativeImportExtensions"]).succeeds();

  // Declarations cannot name the types of a linked package.
  const check = [...tsc, "--noEmit", "--declaration", "false", "--declarationMap", "false"];
  return (await startProcess(folder, check).ended).printed;
}

/** Sends the page's two requests to this server, and resolves to the sorted responses. */
export async function sendTwoRequests(page: string, url: string): Promise<string[] | undefined> {
  const command = findSample(page, "curl ").replace(/localhost:\d+/, url);
  const printed = await startProcess(root, ["/bin/sh", "-ec", command]).succeeds();

  return printed.match(/Synced|Already syncing/g)?.sort();
}

/** Makes the stand-in last until the other request has been refused, however slow the machine is. */
export function withWorkUntilRefusal(files: Record<string, string>): Record<string, string> {
  const refusal = "(globalThis.refusal ??= Promise.withResolvers())";
  const editFile = (code: string): string =>
    code.replace(WORK_TIMER, `${refusal}.promise`).replace('"TIMEOUT")) {', `$& ${refusal}.resolve();`);

  return Object.fromEntries(Object.entries(files).map(([path, code]) => [path, editFile(code)]));
}
