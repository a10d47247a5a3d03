import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";
import { expect, inject, onTestFinished, test } from "vitest";

const PROCESSES = 12;
const TRIGGERS = 60;
/** The number of processes that are killed in the middle of a run. */
const KILLED = 4;
const script = fileURLToPath(new URL("triggers-child.ts", import.meta.url));

/** One line of a process's output. */
type Line = [what: string, ...times: number[]];

interface Process {
  child: ChildProcess;
  lines: Line[];
  ended: Promise<unknown>;
}

async function start(how: string, doomed: boolean): Promise<Process> {
  const args = [script, inject("redisUrl"), `${inject("redisPrefix")}triggers:${how}:`, how, String(TRIGGERS)];
  const child = spawn(process.execPath, args, { stdio: ["pipe", "pipe", "inherit"] });
  onTestFinished(() => void child.kill("SIGKILL"));
  const lines: Line[] = [];
  const ended = once(child, "close");
  const reader = createInterface({ input: child.stdout });
  const ready = once(reader, "line");
  reader.on("line", (text) => {
    const [what = "", ...times] = text.split(" ");
    lines.push([what, ...times.map(Number)]);
    if (doomed && what === "run") child.kill("SIGKILL");
  });
  await ready;
  return { child, lines, ended };
}

test.each(["messages", "polling"])(
  "no trigger is lost when 12 processes trigger 60 runs each and some are killed mid-run, using %s",
  async (how) => {
    const processes = await Promise.all(Array.from({ length: PROCESSES }, (_, index) => start(how, index < KILLED)));
    for (const { child } of processes) child.stdin?.end("go\n");
    await Promise.all(processes.map(({ ended }) => ended));

    const all = processes.flatMap(({ lines }) => lines);
    const said = (wanted: string, lines = all) => lines.filter(([what]) => what === wanted);
    const survivors = processes.slice(KILLED).flatMap(({ lines }) => lines);
    const done = said("done", survivors);
    const last = Math.max(...said("call").map(([, called = 0]) => called));
    const report = {
      runs: said("run").length,
      afterTheLast: said("run").filter(([, began = 0]) => began > last).length,
      lost: said("call", survivors).length - done.length,
      stale: done.filter(([, called = 0, began = 0]) => began < called).length,
      longestWait: Math.round(Math.max(...done.map(([, called = 0, , ended = 0]) => ended - called))),
    };
    console.log(how, report);
    expect(report).toMatchObject({ lost: 0, stale: 0 });
    // There are two such runs if the first one acquired its lock just before the last trigger.
    expect(report.afterTheLast).toBeGreaterThanOrEqual(1);
    expect(report.afterTheLast).toBeLessThanOrEqual(2);
  },
);
