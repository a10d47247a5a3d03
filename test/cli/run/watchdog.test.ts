import { spawn } from "node:child_process";
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { fileURLToPath } from "node:url";
import { expect, test } from "vitest";
import { listProcesses } from "../../../cli/run/processes.ts";
import { deadlineIn } from "../../../cli/run/terminate.ts";
import {
  fresh,
  freshFile,
  graceful,
  HERE,
  holderOf,
  holdfast,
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
} from "../support.ts";

startsProcesses();

const WATCHDOG = fileURLToPath(new URL("../../../dist/cli/watchdog.js", import.meta.url));
const of = (pid: number) => listProcesses().find((one) => one.pid === pid);

test.concurrent.for([[], ["--foreground"]])(
  "the command gets its own session unless it runs in the foreground, and the watchdog always does: %s",
  async (mode) => {
    const running = start(["run", fresh(), ...HERE, ...mode, "--", "sh", "-c", "echo $$; read -r _"]);
    await running.says("\n");
    const pid = Number(running.out());
    const { group, session } = of(running.pid) ?? {};
    expect(of(pid)).toMatchObject({
      pid,
      parent: running.pid,
      ...(mode[0] ? { group, session } : { group: pid, session: pid }),
    });
    const others = listProcesses().filter((one) => one.parent === running.pid && one.pid !== pid);
    expect(others.map((watchdog) => watchdog.session === watchdog.pid)).toEqual([true]);
    running.child.stdin?.end("go on\n");
    expect((await running.finished).code).toBe(0);
    await untilGone(others.map((watchdog) => watchdog.pid));
  },
);

test.concurrent("a process that leaves the session keeps running without the lock", async () => {
  const file = freshFile();
  const script = `setsid "$@" > /dev/null 2>&1 & while [ ! -s ${file}.pid ]; do sleep 0.02; done`;
  const finished = await holdfast(["run", fresh(), ...HERE, "--", "sh", "-c", script, "sh", ...stubborn(file)]);
  // holdfast neither waited for it nor terminated anything.
  expect(finished).toMatchObject({ code: 0, stderr: "" });
  const [pid] = (await pidsIn(`${file}.pid`, 1)) as [number];
  expect(isRunning(pid)).toBe(true);
  process.kill(pid, "SIGKILL");
  expect(linesOf(`${file}.term`)).toEqual([]);
});

/** Runs a command under a lock whose TTL outlasts the test. */
async function held() {
  const name = fresh();
  const file = freshFile();
  const running = start(["run", name, ...HERE, "--ttl", "10m", "--grace", "1m", "--", ...graceful(file)]);
  const [command] = (await pidsIn(`${file}.pid`, 1)) as [number];
  const watchdog = listProcesses().find(({ pid, parent }) => parent === running.pid && pid !== command)?.pid as number;
  return { running, name, file, command, watchdog };
}

test.concurrent.for(["SIGPROF", "SIGKILL"] as const)(
  "when %s kills holdfast, the watchdog terminates the command immediately and the lock stays held",
  async (signal) => {
    const { running, name, file, command } = await held();
    process.kill(running.pid, signal);
    expect((await running.finished).signal).toBe(signal);
    await untilGone([command]);
    expect(linesOf(`${file}.term`)).toHaveLength(1);
    expect(await holderOf(name)).toMatch(/^t/);
    await shared().send("DEL", PREFIX + name);
  },
);

test.concurrent("holdfast warns when the watchdog is killed, and the command then outlives holdfast", async ({
  expect,
}) => {
  const { running, name, file, command, watchdog } = await held();
  process.kill(watchdog, "SIGKILL");
  await running.says("holdfast: the watchdog exited. If holdfast is killed, the command will keep running.\n");
  process.kill(running.pid, "SIGKILL");
  const before = linesOf(file).length;
  await expect
    .poll(() => linesOf(file).length, { message: "the command did not keep running" })
    .toBeGreaterThan(before + 50);
  expect(linesOf(`${file}.term`)).toEqual([]);
  process.kill(command, "SIGKILL");
  await running.finished;
  await shared().send("DEL", PREFIX + name);
});

/** Starts a watchdog. `announce` tells it about a command, but not its process ID. */
function watchdogWithoutPid(ms: number) {
  const token = randomBytes(16).toString("hex");
  const watchdog = spawn(process.execPath, [WATCHDOG], { stdio: ["pipe", "ignore", "ignore"] });
  const gone = new Promise((resolve) => watchdog.once("exit", resolve));
  const command = { leads: true, mark: `HOLDFAST_TOKEN=${token}`, session: 0, grace: 100, margin: 100 };
  const announce = () => watchdog.stdin.write(`${JSON.stringify({ command, deadline: deadlineIn(ms) })}\n`);
  return { watchdog, gone, token, announce };
}

test.concurrent.for([
  ["killed", 600_000],
  ["stopped", 1000],
] as const)(
  "the watchdog terminates the command even if run is %s before sending its process ID",
  async ([how, ms]) => {
    const { watchdog, gone, token, announce } = watchdogWithoutPid(ms);
    const file = freshFile();
    const { finished } = launch(stubborn(file), { HOLDFAST_TOKEN: token });
    await pidsIn(`${file}.pid`, 1);
    // Any earlier, the deadline could pass before the command has installed its TERM handler.
    announce();
    if (how === "killed") watchdog.stdin.end();
    expect((await finished).signal).toBe("SIGKILL");
    await gone;
    watchdog.stdin.destroy();
  },
);

test.concurrent("the watchdog exits if no command was started", async () => {
  const { watchdog, gone, announce } = watchdogWithoutPid(600_000);
  announce();
  watchdog.stdin.end();
  expect(await gone).toBe(0);
});

/** Kills the watchdog as soon as it lists the processes, which can take seconds on a machine that has thousands. */
const DIE_AT_FIRST_SCAN = `data:text/javascript,
  import fs from "node:fs";
  import { syncBuiltinESMExports } from "node:module";
  fs.readdirSync = () => process.exit(3);
  syncBuiltinESMExports();`;

test.concurrent("at the deadline, the watchdog sends SIGKILL before it lists the processes", async ({
  onTestFinished,
}) => {
  const sleeper = spawn("sleep", ["30"], { detached: true, stdio: "ignore" });
  onTestFinished(() => void sleeper.kill("SIGKILL"));
  const exited = once(sleeper, "exit");
  const watchdog = spawn(process.execPath, ["--import", DIE_AT_FIRST_SCAN, WATCHDOG], {
    stdio: ["pipe", "ignore", "ignore"],
  });
  const command = { pid: sleeper.pid, leads: true, mark: "", session: 0, grace: 100, margin: 100 };

  watchdog.stdin.write(`${JSON.stringify({ command, deadline: deadlineIn(0), ending: true })}\n`);
  expect(await once(watchdog, "exit")).toEqual([3, null]);
  sleeper.kill("SIGTERM");

  expect(await exited).toEqual([null, "SIGKILL"]);
});
