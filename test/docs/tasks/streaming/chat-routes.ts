/** Loads the chat routes of docs/tasks/streaming.md as functions that a test calls directly. */
import * as ai from "ai";
import { expect, onTestFinished, vi } from "vitest";
import { askToStop, interruptSignal, stopHolder } from "../../../../examples/patterns/interrupt.ts";
import { isLockError } from "../../../../src/index.ts";
import { respond } from "../../../../src/respond.ts";
import { AsyncFunction, findSample, sampleBody } from "../../../support/docs/samples.ts";

const PAGE = "docs/tasks/streaming.md";

type Route = (request: Request) => Promise<Response>;

/** Both routes of "Stop from another request", with the page's diff applied. */
export function stoppableRoutesCode(): string {
  let code = sampleBody("chat.ts") + sampleBody("stop-chat.ts");
  for (const [, removed = "", added = ""] of findSample(PAGE, "interruptSignal(").matchAll(
    /^- +(.*)[,;]\n\+ +(.*)[,;]$/gm,
  )) {
    expect(code).toContain(removed);
    code = code.replace(removed, added);
  }
  return code;
}

/** The same, with the page's diff that lets a new message interrupt the reply. */
export function interruptingRoutesCode(): string {
  const diff = findSample(PAGE, "askToStop(");
  const [, context = ""] = /^ +(.*)$/m.exec(diff) ?? [];
  const code = stoppableRoutesCode();
  expect(code).toContain(context);
  return code.replace(context, () => diff.replaceAll(/^\+/gm, ""));
}

/** `own` has what the page leaves to the application: `locks`, `model`, `loadChat` and `saveChat`. */
export function loadRoute(code: string, method: "POST" | "DELETE", own: object): Promise<Route> {
  const scope = {
    ...ai,
    isLockError,
    respond,
    askToStop,
    interruptSignal,
    stopHolder,
    findChat: async () => ({ id: "42" }),
    ...own,
  };
  return new AsyncFunction(...Object.keys(scope), `${code}return ${method};`)(...Object.values(scope));
}

/** The last poll of `interruptSignal` is still scheduled when a reply ends. */
export function clearTimersAfterTest(): void {
  const timers = vi.spyOn(globalThis, "setTimeout");
  onTestFinished(() => {
    for (const { value } of timers.mock.results) clearTimeout(value);
    timers.mockRestore();
  });
}
