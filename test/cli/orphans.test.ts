// With --foreground, the command shares its session with unrelated processes, so `run` has to recognize its orphans.
import { setTimeout as sleep } from "node:timers/promises";
import { expect, test } from "vitest";
import {
  COMMAND,
  expectFree,
  fresh,
  freshFile,
  HERE,
  isRunning,
  launch,
  linesOf,
  PREFIX,
  pidsIn,
  shared,
  start,
  startsProcesses,
  stubborn,
  untilGone,
} from "./support.ts";

startsProcesses();

/** Long enough for a busy machine to list the processes, which `run` and its watchdog do every second. */
const UNTIL_SEEN = 3000;

/** In a script, starts a job that has no token and survives SIGTERM. It closes the pipes, which `finished` waits for. */
const JOB = 'env -i "$@" > /dev/null 2>&1';

function runArguments(name: string, script: string, file: string): string[] {
  const options = ["--foreground", "--ttl", "6s", "--grace", "200ms"];
  return ["run", name, ...HERE, ...options, "--", "sh", "-c", script, "sh", ...stubborn(file)];
}

async function startScript(script: string) {
  const [name, file] = [fresh(), freshFile()];
  const running = start(runArguments(name, script, file));
  const [job] = (await pidsIn(`${file}.pid`, 1)) as [number];
  return { name, running, job };
}

test.concurrent("a job without the token is killed after SIGTERM has ended its script", async () => {
  const { name, running, job } = await startScript(`${JOB}; :`);

  await shared().send("DEL", PREFIX + name);

  expect((await running.finished).code).toBe(114);
  expect(isRunning(job)).toBe(false);
});

test.concurrent("the child of an orphan is killed, although only the orphan has the token", async () => {
  const { name, running, job } = await startScript(`( (${JOB}; :) > /dev/null 2>&1 & ); read -r _`);

  running.child.stdin?.end("go on\n");

  expect((await running.finished).code).toBe(0);
  expect(isRunning(job)).toBe(false);
  await expectFree(name);
});

test.concurrent("a job without the token is killed after its script has exited by itself", async () => {
  const { name, running, job } = await startScript(`${JOB} & read -r _`);
  await sleep(UNTIL_SEEN);

  running.child.stdin?.end("go on\n");

  expect((await running.finished).code).toBe(0);
  expect(isRunning(job)).toBe(false);
  await expectFree(name);
});

test.concurrent("the watchdog kills an orphan without the token if holdfast is killed", async () => {
  const { name, running, job } = await startScript(`(${JOB} & read -r _); echo orphaned; read -r _`);
  await sleep(UNTIL_SEEN);
  running.child.stdin?.write("go on\n");
  await running.says("orphaned");

  process.kill(running.pid, "SIGKILL");

  await untilGone([job]);
  await shared().send("DEL", PREFIX + name);
});

test.concurrent("an unrelated process in the same session and process group gets no signal", async () => {
  const [name, file, unrelatedFile] = [fresh(), freshFile(), freshFile()];
  const [node = "", , program = ""] = stubborn(unrelatedFile);
  const shell = '( "$NODE" -e "$PROGRAM" "$FILE" > /dev/null 2>&1 & ); exec "$@"';
  const run = [node, COMMAND, ...runArguments(name, `${JOB}; :`, file)];
  const running = launch(["sh", "-c", shell, "sh", ...run], { NODE: node, PROGRAM: program, FILE: unrelatedFile });
  const [unrelated] = (await pidsIn(`${unrelatedFile}.pid`, 1)) as [number];
  await pidsIn(`${file}.pid`, 1);

  await shared().send("DEL", PREFIX + name);

  expect((await running.finished).code).toBe(114);
  expect(isRunning(unrelated)).toBe(true);
  expect(linesOf(`${unrelatedFile}.term`)).toEqual([]);
  process.kill(unrelated, "SIGKILL");
});
