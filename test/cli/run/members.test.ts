// With --foreground, the command shares its session with unrelated processes, so `run` has to recognize its orphans.
import { execSync } from "node:child_process";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { expect, test } from "vitest";
import { hasEnvironmentEntry, listProcesses } from "../../../cli/run/processes.ts";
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
  type Running,
  shared,
  start,
  startProxyTo,
  startsProcesses,
  stubborn,
  untilGone,
} from "../support.ts";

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

/** Starts the CLI with a fake `process.platform`. */
function startOn(platform: string, args: string[], env: Record<string, string> = {}): Running {
  const pretend = `data:text/javascript,Object.defineProperty(process,"platform",{value:"${platform}"})`;
  return launch([process.execPath, "--import", pretend, COMMAND, ...args], env);
}

/** Like FreeBSD's `ps`, this ignores columns that follow an = in the same argument. */
const FREEBSD_PS = `#!/bin/sh
for word; do shift; case $word in *=*) word=\${word%%=*}= ;; esac; set -- "$@" "$word"; done
exec ${execSync("command -v ps").toString().trim()} "$@"
`;

test.concurrent.for([
  { ps: "of FreeBSD", mode: [], nested: true },
  { ps: "of FreeBSD", mode: ["--foreground"], nested: true },
  { ps: "missing", mode: [], nested: true },
  { ps: "missing", mode: ["--foreground"], nested: false },
])("run kills a command that lost its lock and ignores TERM: ps $ps, $mode", async ({ ps, mode, nested }) => {
  const [name, file, PATH] = [fresh(), freshFile(), freshFile()];
  mkdirSync(PATH);
  if (ps !== "missing") writeFileSync(`${PATH}/ps`, FREEBSD_PS, { mode: 0o755 });
  const command = [...(nested ? ["/bin/sh", "-c", 'trap "" TERM; "$@"; :', "sh"] : []), ...stubborn(file)];
  const words = ["run", name, ...HERE, ...mode, "--ttl", "4s", "--grace", "100ms", "--", ...command];
  const { finished, pid: run } = startOn("freebsd", words, { PATH });
  const pids = await pidsIn(`${file}.pid`, 1);
  // The watchdog still sees Linux, so it would terminate the command using /proc.
  const watchdog = listProcesses().find(
    ({ pid, parent }) => parent === run && !hasEnvironmentEntry(pid, `PATH=${PATH}`),
  );
  process.kill(watchdog?.pid as number, "SIGKILL");
  await shared().send("DEL", PREFIX + name);
  await untilGone(pids);
  expect((await finished).code).toBe(114);
});

test.concurrent("with ps, run kills a job that has outlived its script, and spares a daemon", async () => {
  const [name, jobFile, daemonFile] = [fresh(), freshFile(), freshFile()];
  const script = 'exec > /dev/null 2>&1; env -i "$1" "$2" "$3" "$4" & setsid env -i "$1" "$2" "$3" "$5" & read -r _';
  const command = ["sh", "-c", script, "sh", ...stubborn(jobFile), daemonFile];
  const { child, finished } = startOn("darwin", [
    "run",
    name,
    ...HERE,
    "--foreground",
    "--grace",
    "0",
    "--",
    ...command,
  ]);
  const [job] = (await pidsIn(`${jobFile}.pid`, 1)) as [number];
  const [daemon] = (await pidsIn(`${daemonFile}.pid`, 1)) as [number];
  // `run` lists the processes every second.
  await sleep(3000);

  child.stdin?.end("go on\n");

  expect((await finished).code).toBe(0);
  expect([job, daemon].map(isRunning)).toEqual([false, true]);
  process.kill(daemon, "SIGKILL");
});

/** Every other time, this is killed after its first line, as by Ctrl-C. */
const INTERRUPTED_PS = `#!/bin/sh
PATH=${process.env.PATH}
rm "$0.killed" 2> /dev/null && exec ps "$@"
: > "$0.killed"; ps "$@" | head -n 1; kill -INT $$
`;

test.concurrent("run still finds a job if Ctrl-C has killed ps", async () => {
  const [name, file, PATH] = [fresh(), freshFile(), freshFile()];
  mkdirSync(PATH);
  writeFileSync(`${PATH}/ps`, INTERRUPTED_PS, { mode: 0o755 });
  const command = ["/bin/sh", "-c", '"$@" > /dev/null 2>&1 & read -r _', "sh", ...stubborn(file)];
  const words = ["run", name, ...HERE, "--foreground", "--grace", "500ms", "--", ...command];
  const { child, finished } = startOn("darwin", words, { PATH });
  const [job] = (await pidsIn(`${file}.pid`, 1)) as [number];

  child.stdin?.end("go on\n");

  expect((await finished).code).toBe(0);
  expect(isRunning(job)).toBe(false);
});

test.concurrent("on Windows, Ctrl-C during a wait exits with 130, because re-raising the signal would exit with 1", async ({
  expect,
}) => {
  const name = fresh();
  await shared().send("SET", PREFIX + name, "x", "PX", "60000");
  let waits = false;
  const { url } = await startProxyTo(undefined, (bytes) => {
    waits ||= bytes.includes(name);
  });
  const { child, finished } = startOn("win32", ["lock", name, "--wait", "1m", "--redis", url, "--prefix", PREFIX]);
  await expect.poll(() => waits, { message: "the command did not ask for the lock" }).toBe(true);
  child.kill("SIGINT");
  expect(await finished).toMatchObject({ code: 130, signal: null });
});

test("the package asks Yarn PnP to unplug it, because Node cannot start the watchdog from a zip file", () => {
  const manifest = JSON.parse(readFileSync(new URL("../../../package.json", import.meta.url), "utf8"));
  expect(manifest.preferUnplugged).toBe(true);
});
