import { execFile } from "node:child_process";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { expect, test } from "vitest";

const child = fileURLToPath(new URL("../../support/collect-child.ts", import.meta.url));

test("a lease in use keeps renewing when every function is optimized, which lets V8 collect unread variables", async () => {
  const { stdout } = await promisify(execFile)(process.execPath, ["--expose-gc", "--always-turbofan", child]);
  expect(JSON.parse(stdout)).toEqual({ dropped: 0, kept: 30, request: 30, result: "done", held: true, timers: 0 });
});
