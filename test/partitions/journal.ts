// Each process appends its events to its own file in the history's folder, so that killing it loses none.
import { openSync, readdirSync, readFileSync, writeSync } from "node:fs";
import { join } from "node:path";
import type { CallEvent, Event, RunEvent, Stall } from "./checker/events.ts";
import { History } from "./checker/history.ts";

export type Recorder = (event: CallEvent | Stall | RunEvent) => void;

/** Milliseconds on the monotonic clock, which all processes of a machine share. */
export const now = (): number => Number(process.hrtime.bigint() / 1000n) / 1000;

export function openJournal(folder: string, processName: string): Recorder {
  const file = openSync(join(folder, `${processName}.jsonl`), "a");
  return (event) => void writeSync(file, `${JSON.stringify({ at: now(), process: processName, ...event })}\n`);
}

export function readHistory(folder: string): History {
  const files = readdirSync(folder).filter((file) => file.endsWith(".jsonl"));
  // What follows the last newline is empty, or still being written.
  const lines = files.flatMap((file) => readFileSync(join(folder, file), "utf8").split("\n").slice(0, -1));
  return new History(lines.map((line): Event => JSON.parse(line)));
}
