/** The original code and the two deploys that move it from a database lock to holdfast. */
import { sampleBody } from "../../../support/docs/samples.ts";
import { SET_NX_PAGE } from "../ports/page.ts";

/** The locks that a deploy acquires. */
export type Deploy = "the old lock" | "both locks" | "the new lock";

/** The deploys that may run at the same time. */
export const COMPATIBLE_DEPLOYS: [Deploy, Deploy][] = [
  ["the old lock", "the old lock"],
  ["the old lock", "both locks"],
  ["both locks", "both locks"],
  ["both locks", "the new lock"],
  ["the new lock", "the new lock"],
];

/** Returns a function body that uses `locks`, `withOldLock` and `sendReport`, from the example that contains `part`. */
export function codeOf(deploy: Deploy, part: string): string {
  if (deploy === "the old lock") return 'await withOldLock("report", () => sendReport());';
  if (deploy === "both locks") return sampleBody(SET_NX_PAGE, part);

  return `{ const withOldLock = (_name, work) => work(); ${sampleBody(SET_NX_PAGE, part)} }`;
}
