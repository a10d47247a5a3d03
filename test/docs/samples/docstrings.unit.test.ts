/** Runs the examples that an editor shows. */
import { expect, test, vi } from "vitest";
import { memory } from "../../../adapters/memory.ts";
import { createLocks } from "../../../src/index.ts";
import { lockManager } from "../../../src/web-locks.ts";
import { docstringExamples } from "../../support/docs/markdown.ts";
import { AsyncFunction, toFunctionBody } from "../../support/docs/samples.ts";
import { SimulatedApp } from "../../support/docs/simulated-app.ts";

const WORK = ["charge", "importBatch", "rebuildCache", "sendReport"];
/** Longer than the default TTL. */
const WORK_MS = 120_000;

const examples = docstringExamples()
  .filter(({ code }) => /\blocks\.(request|acquire|tryAcquire)\(/.test(code))
  .filter(({ code }) => WORK.some((name) => code.includes(`${name}(`)));

test.for(examples)("$page:$line keeps its lock during slow work, and passes it the signal", async ({ code }) => {
  const app = new SimulatedApp();
  const signalStates: unknown[] = [];
  async function work(...args: { signal?: AbortSignal }[]): Promise<void> {
    await app.sleep(WORK_MS);
    signalStates.push(args.at(-1)?.signal?.aborted);
  }
  const setup = { upstash: { fromEnv() {} }, env: {}, memory() {}, instrument: () => ({ traced: Object }) };
  const scope = { ...setup, ...Object.fromEntries(WORK.map((name) => [name, work])), batches: [1] };

  const { state } = await app.run(toFunctionBody(code), scope, 2 * WORK_MS);

  expect({ state, signalStates }).toEqual({ state: "ended", signalStates: [false] });
});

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
