import { expect, test } from "vitest";
import type { LockEvent } from "../../../src/index.ts";
import { AsyncFunction, sampleBody } from "../../support/docs/samples.ts";
import { triggerEveryEvent } from "../../support/virtual/every-event.ts";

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
