import { test } from "vitest";
import { cellsOf, expectParity, PLAIN_REQUEST } from "./compare.ts";
import type { Cell } from "./observe.ts";
import { SITUATIONS } from "./situations.ts";

/** A prime, so that the sample does not keep hitting the same row of an axis. */
const STRIDE = 131;

/** Cells in which an entry point has logic of its own. They always run, because a new row shifts the sample. */
const PINNED: Record<string, Partial<Cell>> = {
  "a traced scope does not wait for an outage to end": {
    situation: "down at the release",
    options: "ttl 1h",
    entry: "acquire",
    isTraced: true,
  },
  "skipIfHeld skips like ifAvailable": {
    situation: "busy forever",
    options: "ifAvailable",
    entry: "request with skipIfHeld",
  },
  "restore accepts a long default TTL": { options: "ttl 1h", entry: "restore from a token", source: "instance" },
  "a multi-key timeout reports the whole wait": {
    situation: "busy, and another name for most of the wait",
    kind: "multi-key, acquired last",
  },
  "a single-flight timeout reports the whole wait": {
    situation: "busy forever",
    entry: "singleFlight behind another call",
  },
  "a multi-key call does not blame a healthy backend": {
    situation: "free at the last moment",
    kind: "multi-key, acquired first",
  },
  "the last step of a multi-key call outlasts a short outage": {
    situation: "short outage at request 3",
    kind: "multi-key, one by one",
  },
  "close() ends the last step of a multi-key call": {
    situation: "closed in request 3",
    kind: "multi-key, one by one",
  },
  "a multi-key loss names the lock that was lost": {
    situation: "force-released in short work",
    kind: "multi-key, acquired last",
  },
};

for (const [name, cell] of Object.entries(PINNED)) {
  test(name, () => expectParity([{ ...PLAIN_REQUEST, situation: "free", options: "defaults", ...cell }]));
}

test("every entry point behaves like request in a sample of the table", async () => {
  const cells = Object.keys(SITUATIONS).flatMap(cellsOf);
  await expectParity(cells.filter((_, index) => index % STRIDE === 0));
});
