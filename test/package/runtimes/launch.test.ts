import { spawn } from "node:child_process";
import { once } from "node:events";
import { text } from "node:stream/consumers";
import { expect, test } from "vitest";

const SCRIPT = `
  import { launch } from ${JSON.stringify(new URL("launch.ts", import.meta.url).href)};
  const runtime = { program: "holdfast-no-such-runtime", file: { own: "none" }, lanes: 1, over: [], lacks: [] };
  await launch(runtime, ".").catch((error) => console.log(error.message));
`;

test("a runtime that is not installed fails immediately, and signals no process", async () => {
  // It gets its own process group, so that a stray signal cannot reach the test runner.
  const child = spawn(process.execPath, ["--input-type=module", "--eval", SCRIPT], {
    detached: true,
    stdio: ["ignore", "pipe", "inherit"],
    timeout: 60_000,
  });

  const [output, [code, signal]] = await Promise.all([text(child.stdout), once(child, "close")]);
  expect(output).toContain("Could not start holdfast-no-such-runtime (ENOENT)");
  expect({ code, signal }).toEqual({ code: 0, signal: null });
});
