/** Runs the example of docs/operate/errors.md. */
import { setTimeout as sleep } from "node:timers/promises";
import { expect, test, vi } from "vitest";
import { memory } from "../../../adapters/memory.ts";
import { createLocks, isLockError, type LockEvent } from "../../../src/index.ts";
import { AsyncFunction, sampleBody } from "../../support/docs/samples.ts";
import { triggerEveryEvent } from "../../support/virtual/every-event.ts";

type Work = (signal: AbortSignal) => unknown;

test.for<[string, Work]>([
  ["returns", () => {}],
  ["throws the signal's reason", (signal) => signal.throwIfAborted()],
  ["throws an AbortError", (signal) => sleep(0, null, { signal })],
])("the catch example reports a lost lock if the work %s", async ([, work]) => {
  const locks = createLocks(memory());
  const logError = vi.fn();
  async function syncShop(_shop: number, { signal }: { signal: AbortSignal }): Promise<void> {
    await locks.close();
    await work(signal);
  }

  const scope = { locks, isLockError, syncShop, console: { error: logError } };
  await new AsyncFunction(...Object.keys(scope), sampleBody("docs/operate/errors.md", "isLockError"))(
    ...Object.values(scope),
  );
  expect(logError.mock.calls).toEqual([[expect.stringContaining("closed")]]);
});

type Listener = (event: LockEvent) => void;

const LEVELS = {
  waiting: "debug",
  acquired: "debug",
  renewed: "debug",
  released: "debug",
  lost: "error",
  failed: "warn",
};

test("the logger example logs each event at its level, with all fields and the error under err", async () => {
  const lines: unknown[] = [];
  const writeAt = (level: string) => (fields: object, text: string) => void lines.push([level, text, fields]);
  const logger = { debug: writeAt("debug"), warn: writeAt("warn"), error: writeAt("error") };
  const body = `${sampleBody("log-locks.ts")}return logTo(logger);`;
  const onEvent: Listener = await new AsyncFunction("logger", body)(logger);

  const events = await triggerEveryEvent(onEvent);

  const expected = events.map(({ type, error: err, ...fields }) => [LEVELS[type], `lock ${type}`, { ...fields, err }]);
  expect(lines).toEqual(expected);
});
