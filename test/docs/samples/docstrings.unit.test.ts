/** Runs the examples that an editor shows around work that outlasts the default TTL. */
import { expect, test } from "vitest";
import { docstringExamples } from "../../support/docs/markdown.ts";
import { toFunctionBody } from "../../support/docs/samples.ts";
import { SimulatedApp } from "../../support/docs/simulated-app.ts";

const WORK = ["charge", "importBatch", "rebuildCache", "sendReport"];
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
