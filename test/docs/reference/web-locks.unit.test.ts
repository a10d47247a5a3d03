import { expect, test, vi } from "vitest";
import { memory } from "../../../adapters/memory.ts";
import { createLocks } from "../../../src/index.ts";
import { lockManager } from "../../../src/web-locks.ts";
import { docstringExamples } from "../../support/docs/markdown.ts";
import { AsyncFunction, toFunctionBody } from "../../support/docs/samples.ts";

test("the example of lockManager can be evaluated again in a hot reload", async () => {
  await using locks = createLocks(memory());
  const log = vi.fn();
  const scope = { globalThis: {}, navigator: {}, lockManager, locks, console: { log } };
  const example = docstringExamples().find(({ page }) => page === "src/web-locks.ts");
  const evaluate = new AsyncFunction(...Object.keys(scope), toFunctionBody(example?.code ?? ""));

  await evaluate(...Object.values(scope));
  await evaluate(...Object.values(scope));

  expect(log).toHaveBeenCalledTimes(2);
});
