import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { expect, onTestFinished, test } from "vitest";
import { pidOf } from "../servers/pid.ts";
import { isGroupRunning } from "./group.ts";

/** Runs Node.js, because `npm test` must pass without `sleep` on the PATH. */
const SLEEP = '"$0" -e "setTimeout(() => {}, 60_000)"';

function startInOwnGroup(script: string): ChildProcess {
  return spawn("/bin/sh", ["-c", script, process.execPath], { detached: true, stdio: "ignore" });
}

/** Blocks the event loop, so that Node.js cannot reap a child that exits meanwhile. */
function blockWhileRunning(group: number): void {
  const cell = new Int32Array(new SharedArrayBuffer(4));
  for (let look = 0; look < 1000 && isGroupRunning(group); look++) Atomics.wait(cell, 0, 0, 10);
}

test("a zombie does not count as running", async () => {
  const child = startInOwnGroup(`exec ${SLEEP}`);
  const group = await pidOf(child);

  child.kill("SIGKILL");
  blockWhileRunning(group);

  expect(() => process.kill(group, 0), "the zombie was reaped too early").not.toThrow();
  expect(isGroupRunning(group)).toBe(false);
});

test("a process that outlives its parent counts as running", async () => {
  const parent = startInOwnGroup(`${SLEEP} &`);
  const group = await pidOf(parent);
  onTestFinished(() => void process.kill(-group, "SIGKILL"));

  await once(parent, "exit");

  expect(isGroupRunning(group)).toBe(true);
});
