import { context, DiagLogLevel, diag } from "@opentelemetry/api";
import { afterAll, afterEach, beforeAll, expect } from "vitest";
import { useContext, type Watched, watched } from "./sdk.ts";

let open: Watched[] = [];

/** Creates instrumented locks that are shut down after the test. */
export function watching(...args: Parameters<typeof watched>): Watched {
  const each = watched(...args);
  open.push(each);
  return each;
}

/**
 * Sets up a test file: installs the context manager, shuts down the instrumented locks after each test, and checks that
 * the SDK logged no warnings.
 */
export function withOpenTelemetry(): void {
  const warnings: unknown[][] = [];
  const quiet = () => {};
  const warn = (...said: unknown[]) => void warnings.push(said);
  beforeAll(() => {
    diag.setLogger({ error: warn, warn, info: quiet, debug: quiet, verbose: quiet }, DiagLogLevel.WARN);
    useContext();
  });
  afterEach(async () => {
    await Promise.all(open.map((each) => each.end()));
    open = [];
    expect(warnings.splice(0)).toEqual([]);
  });
  afterAll(() => {
    context.disable();
    diag.disable();
  });
}
