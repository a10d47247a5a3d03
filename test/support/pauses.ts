// The setup file for a run with PAUSE_EVERY_MS. It blocks each Vitest worker at random times, as a busy machine does.
import timers from "node:timers";

const PAUSE_MS = 600;
/** Vitest evaluates this file again for each test file, in the same process. */
const STARTED = Symbol.for("pauses.started");

const meanInterval = Number(process.env.PAUSE_EVERY_MS);
// Tests may replace both.
const { setTimeout } = timers;
const { random } = Math;

function schedulePause(): void {
  setTimeout(pause, random() * 2 * meanInterval).unref();
}

function pause(): void {
  const neverNotified = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT));
  Atomics.wait(neverNotified, 0, 0, PAUSE_MS);
  schedulePause();
}

if (!(meanInterval > 0)) throw new Error("PAUSE_EVERY_MS must be a positive number of milliseconds, such as 700.");

if (!Reflect.has(process, STARTED)) {
  Reflect.set(process, STARTED, true);
  schedulePause();
}
