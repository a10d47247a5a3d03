import { spawn } from "node:child_process";
import { once } from "node:events";
import { globSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { describe, expect, inject, test } from "vitest";
import { runCommand } from "../../support/processes/command.ts";
import { startRestServer } from "../../support/upstash/server.ts";

const program = (name: string) => fileURLToPath(new URL(`${name}.ts`, import.meta.url));

/** Runs the process until it exits. A process that hangs is killed, and has no exit code. */
async function run(...args: string[]): Promise<{ code: number | null; printed: string }> {
  const child = spawn(process.execPath, [program("process-exit-child"), ...args], {
    stdio: ["ignore", "pipe", "inherit"],
  });
  const limit = setTimeout(() => child.kill("SIGKILL"), 45_000);
  let printed = "";
  child.stdout.on("data", (chunk) => {
    printed += chunk;
  });
  const [code] = await once(child, "close");
  clearTimeout(limit);
  return { code, printed };
}

describe.concurrent("a Node process", () => {
  test.each(["hold and watch", "renew", "request"])("is not kept alive by its lease: %s", async (what) => {
    expect(await run(what)).toEqual({ code: 0, printed: "" });
  });

  test.each([
    ["a wait, until it acquires the lock", "wait", "granted"],
    ["a wait, until it times out", "time out", "TIMEOUT"],
    ["a release that waits behind a renewal that gets no response", "release behind a renewal", "true"],
  ])("is kept alive by %s", async (_, what, printed) => {
    expect(await run(what)).toEqual({ code: 0, printed });
  });

  test("behaves the same over REST", async () => {
    const { url, token, close } = await startRestServer({ redisUrl: inject("redisUrl") });
    const over = (what: string) => run(what, url, token, `${inject("redisPrefix")}life, ${what}:`);
    const ended = await Promise.all(["hold and watch", "renew", "wait"].map(over));
    expect(ended).toEqual(["", "", "granted"].map((printed) => ({ code: 0, printed })));
    await close();
  });
});

const touching = (...modules: string[]) => runCommand(process.execPath, [program("import-child"), ...modules]);

test("no entry point touches timers, clocks, randomness, crypto, the network or AbortController at import", async () => {
  const root = new URL("../../../", import.meta.url);
  const files = globSync("{src,adapters}/*.ts", { cwd: root });
  const { stdout } = await touching(...files.map((file) => new URL(file, root).href));
  expect(Number(stdout)).toBeGreaterThan(files.length);
  // Check that the detection works.
  for (const code of [
    "setTimeout(() => {}, 1)",
    "new AbortController()",
    "Math.random()",
    "new Date()",
    "Date.now()",
  ]) {
    const module = `data:text/javascript,export const x = ${encodeURIComponent(code)}`;
    await expect(touching(module)).rejects.toThrow("was touched at import");
  }
});
