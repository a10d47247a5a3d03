import { fileURLToPath } from "node:url";
import { expect, test } from "vitest";
import { tryCommand } from "../../support/processes/command.ts";
import { hoverOver } from "./hover.ts";

test("hover documentation describes the common case first, despite the overloads for shared locks", async () => {
  const acquire = await hoverOver("locks.acquire");
  const tryAcquire = await hoverOver("locks.tryAcquire");
  const ifAvailable = await hoverOver('locks.request("x", { ifAvailable');

  // Only the text about the common case mentions `wait`, `renew` and the callback's `null`.
  expect(acquire).toMatch(/`wait`.*`limit`/s);
  expect(tryAcquire).toMatch(/`renew: true`.*`limit`/s);
  expect(ifAvailable).toMatch(/`null`.*`Lease \| null`/s);
});

const root = fileURLToPath(new URL("../../..", import.meta.url));

// The other type-only tests are checked together with the sources.
test("options accept undefined under exactOptionalPropertyTypes, and legacy decorators type-check", async () => {
  const words = ["node_modules/typescript/bin/tsc", "--singleThreaded", "-p", "test/package/types/exact.tsconfig.json"];
  const { stdout } = await tryCommand(process.execPath, words, { cwd: root });
  // Ignore errors in the sources, because users see only the declarations.
  expect(stdout.split("\n").filter((line) => !/^(src|adapters)\/|^ |^$/.test(line))).toEqual([]);
});
