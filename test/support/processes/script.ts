import { spawn } from "node:child_process";
import { once } from "node:events";
import { expect } from "vitest";

/** Runs a slow program with Node.js, and shows its output as it comes. Pass the test's `signal`, for its timeout. */
export async function expectScriptToPass(file: string, args: string[], signal: AbortSignal): Promise<void> {
  const child = spawn(process.execPath, [file, ...args], { stdio: ["ignore", "inherit", "inherit"], signal });

  expect(await once(child, "close"), `${file} failed, as its output above shows`).toEqual([0, null]);
}
