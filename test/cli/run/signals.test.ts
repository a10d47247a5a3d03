import { existsSync, writeFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { createLocks } from "holdfast";
import { ioredis } from "holdfast/ioredis";
import { Redis } from "ioredis";
import { expect, onTestFinished, test } from "vitest";
import { listProcesses } from "../../../cli/run/processes.ts";
import { TERMINATING_SIGNALS } from "../../../cli/signals.ts";
import { RECORD_PREFIX } from "../../../src/protocol/keys.ts";
import { BUN } from "../../support/processes/executables.ts";
import {
  COMMAND,
  expectFree,
  fresh,
  freshFile,
  HERE,
  holderOf,
  isRunning,
  launch,
  linesOf,
  PREFIX,
  pidsIn,
  type Running,
  shared,
  start,
  startsProcesses,
  stubborn,
  untilGone,
} from "../support.ts";

startsProcesses();

/** The forwarded signals, except SIGTERM, which ends the test program. */
const PASSED: readonly string[] =
  "HUP INT QUIT USR1 USR2 ALRM CONT WINCH TSTP URG XCPU XFSZ VTALRM IO PWR SYS TTIN TTOU ABRT TRAP STKFLT".split(" ");

/** A program that logs each signal it receives, and exits with code 9 on SIGTERM. */
const LISTENER = `
  const { appendFileSync } = require("node:fs");
  for (const signal of process.argv[2].split(","))
    process.on("SIG" + signal, () => appendFileSync(process.argv[1], signal + "\\n"));
  process.on("SIGTERM", () => process.exit(9));
  setInterval(() => {}, 1000);
  console.log("listening " + process.pid + " of " + process.ppid + ";");
`;

/** The command line for that program. */
function listener(file: string): string[] {
  return [process.execPath, "-e", LISTENER, file, PASSED.join(",")];
}

for (const mode of [[], ["--foreground"]]) {
  test.concurrent(`every signal is forwarded exactly once ${mode}`, async ({ expect }) => {
    const name = fresh();
    const file = freshFile();
    const running = start(["run", name, ...HERE, ...mode, "--", ...listener(file)]);
    await running.says("listening");
    // In the caller's process group, holdfast is suspended along with the command so that the caller notices. It does
    // not forward these signals.
    const passed = mode.length > 0 ? PASSED.filter((signal) => !/^T(STP|TIN|TOU)$/.test(signal)) : PASSED;
    for (const [index, signal] of passed.entries()) {
      process.kill(running.pid, `SIG${signal}` as NodeJS.Signals);
      await expect.poll(() => linesOf(file).length, { message: `${signal} did not arrive` }).toBeGreaterThan(index);
    }
    process.kill(running.pid, "SIGTERM");
    expect(await running.finished).toMatchObject({ code: 9, signal: null });
    expect(linesOf(file)).toEqual(passed);
    await expectFree(name);
  });
}

test.concurrent("a signal reaches grandchildren, and the lock is released after all of them exit", async () => {
  const name = fresh();
  const file = freshFile();
  const inner = `trap "while [ ! -s ${file} ]; do sleep 0.05; done; exit" TERM; echo up; while :; do sleep 0.05; done`;
  const words = ["--ttl", "10m", "--grace", "1m", "--", "sh", "-c", `echo $$; sh -c '${inner}' & wait`];
  const running = start(["run", name, ...HERE, ...words]);
  await running.says("up");
  const command = Number(/^\d+$/m.exec(running.out())?.[0]);
  process.kill(running.pid, "SIGTERM");
  await untilGone([command]);
  await sleep(300);
  expect(await holderOf(name)).toMatch(/^t/);
  writeFileSync(file, "go on");
  expect(await running.finished).toMatchObject({ signal: "SIGTERM" });
  await expectFree(name);
});

test.concurrent.for([
  { job: "in the script's process group", mode: [], setup: ":" },
  { job: "in its own process group", mode: [], setup: "set -m" },
  { job: "in the foreground", mode: ["--foreground"], setup: ":" },
])("a job that outlives its script gets one SIGTERM: $job", async ({ mode, setup }) => {
  const file = freshFile();
  // The pause keeps two signals from merging into one.
  const script = `${setup}; trap "sleep 0.5; exit 9" TERM; "$@" & wait`;
  const running = start(["run", fresh(), ...HERE, ...mode, "--", "bash", "-c", script, "bash", ...stubborn(file)]);
  await pidsIn(`${file}.pid`, 1);
  process.kill(running.pid, "SIGTERM");
  expect((await running.finished).code).toBe(9);
  expect(linesOf(`${file}.term`)).toHaveLength(1);
});

test.concurrent("every termination signal aborts a wait, reports it and leaves no key behind", async () => {
  const name = fresh();
  const file = freshFile();
  await shared().send("SET", PREFIX + name, "somebody else's", "PX", "600000");
  const words = ["run", name, ...HERE, "--json", "--wait", "forever", "--", "touch", file];
  await Promise.all(
    TERMINATING_SIGNALS.map(async (signal) => {
      const running = start(words);
      await running.says("waiting");
      process.kill(running.pid, signal);
      const { code, signal: by, stdout, stderr } = await running.finished;
      // A signal that dumps core is not re-raised.
      expect(by ?? code).toBe(signal === "SIGQUIT" ? 131 : signal);
      expect(stdout).toBe("");
      const events = stderr.trim().split("\n");
      expect(events.map((line) => JSON.parse(line))).toEqual([
        { event: "waiting", name },
        { event: "interrupted", name, signal },
      ]);
    }),
  );
  expect(await holderOf(name)).toBe("somebody else's");
  await shared().send("DEL", PREFIX + name);
  expect(existsSync(file)).toBe(false);
});

const HOST = fileURLToPath(new URL("terminal.ts", import.meta.url));
const CLEAR = "\u001b[H\u001b[2J\u001b[3J";
const CTRL_C = "\u0003";

/** Starts a command in a new pseudo-terminal. */
function onTerminal(...words: string[]): Running {
  return launch([BUN, "run", HOST, ...words]);
}

function type({ child }: Running, keys: string): void {
  child.stdin?.write(keys);
}

test.concurrent("on a terminal, the command shares the caller's process group and receives each keyboard signal once", async ({
  expect,
}) => {
  const name = fresh();
  const file = freshFile();
  const shell = 'test -t 0 && test -t 1 && test -t 2 && echo a-terminal; exec "$@"';
  const words = ["run", name, ...HERE, "--", "sh", "-c", shell, "sh", ...listener(file)];
  const running = onTerminal(process.execPath, COMMAND, ...words);
  await running.says(";");
  expect(running.out()).toContain("a-terminal");
  const [command, holdfast] = [...(/listening (\d+) of (\d+);/.exec(running.out()) ?? [])].slice(1).map(Number);
  const of = (pid: number | undefined) => listProcesses().find((one) => one.pid === pid);
  expect(of(command)).toMatchObject({ group: of(holdfast)?.group, session: of(holdfast)?.session });

  const expected: string[] = [];
  async function hears(...signals: string[]): Promise<void> {
    // SIGUSR1 is forwarded after any signal that holdfast received earlier.
    process.kill(holdfast as number, "SIGUSR1");
    expected.push(...signals, "USR1");
    await expect
      .poll(() => linesOf(file).length >= expected.length, { message: `${signals} did not arrive` })
      .toBe(true);
    expect(linesOf(file)).toEqual(expected);
  }
  for (const [key, signal] of [
    [CTRL_C, "INT"],
    ["\u001c", "QUIT"],
    [CTRL_C, "INT"],
  ] as const) {
    type(running, key);
    await expect.poll(() => linesOf(file).length > expected.length, { message: `${signal} did not arrive` }).toBe(true);
    await hears(signal);
  }
  // holdfast treats this as Ctrl-C, which the command would have received directly.
  process.kill(holdfast as number, "SIGINT");
  await hears();
  process.kill(holdfast as number, "SIGTERM");
  expect((await running.finished).code).toBe(9);
  await expectFree(name);
});

test.concurrent("Ctrl-C stops a job under timeout, which leaves the terminal's process group", async ({ expect }) => {
  const name = fresh();
  const job = ["timeout", "30", "sh", "-c", "echo up; exec sleep 30"];
  const running = onTerminal(process.execPath, COMMAND, "run", name, ...HERE, "--", ...job);
  await running.says("up");

  type(running, CTRL_C);

  expect((await running.finished).code).toBe(130);
  await expectFree(name);
});

test.concurrent("Ctrl-C does not reach a job that setsid has taken off the terminal", async ({ expect }) => {
  const file = freshFile();
  const job = ["setsid", "sh", "-c", `trap 'echo INT >> "$0"' INT; echo up; read -r _`, file];
  const running = onTerminal(process.execPath, COMMAND, "run", fresh(), ...HERE, "--", ...job);
  await running.says("up");

  type(running, CTRL_C);
  await running.says("^C");
  await sleep(500);
  type(running, "go on\n");

  expect((await running.finished).code).toBe(0);
  expect(linesOf(file)).toEqual([]);
});

test.concurrent("a job that is suspended for longer than the TTL is terminated", async () => {
  const name = fresh();
  const file = freshFile();
  const job = `echo $$ >> ${file}; echo up; while :; do sleep 0.05; done`;
  const line = 'set -m; "$@"; echo "stopped with $?"; read -r _; fg; echo "ended with $?"';
  const run = [process.execPath, COMMAND, "run", name, ...HERE, "--ttl", "6s", "--", "sh", "-c", job];
  const running = onTerminal("bash", "-c", line, "bash", ...run);
  await running.says("up");
  type(running, "\u001a");
  await running.says("stopped with 148");
  await untilGone(linesOf(file).map(Number));
  type(running, "\n");
  await running.says("ended with 114");
  await running.finished;
  expect(linesOf(file).map(Number).some(isRunning)).toBe(false);
});

test("on a terminal, status counts the waiters, and names the server if every lock is free", async () => {
  const name = fresh();
  const client = new Redis(HERE[1] as string);
  onTestFinished(() => client.disconnect());
  await using locks = createLocks(ioredis(client), { prefix: PREFIX, fair: true, wait: "1m" });
  const status = async () => (await onTerminal(process.execPath, COMMAND, "status", name, ...HERE).finished).stdout;
  expect(await status()).toContain(` on ${HERE[1]} (from --redis)`);
  const lease = await locks.acquire(name, { owner: "web-1" });
  const waiters = [1, 2].map(() => locks.request(name, () => {}));
  await expect.poll(async () => (await locks.query(name)).waiting, { message: "the waiters were not queued" }).toBe(2);
  expect(await status()).toMatch(/WAITING +OWNER\r\n.*Z +2 +web-1\r\n$/);
  await lease.release();
  await Promise.all(waiters);
});

test.each([
  ["40 minutes ago", -40 * 60_000, "40 min"],
  ["by a server whose clock is ahead", 3_600_000, "0 ms"],
])("on a terminal, status shows how long a lock has been held that was granted %s", async (_, offset, expected) => {
  const name = fresh();
  const token = `t${"a".repeat(22)}`;
  const fence = (Date.now() + offset) * 1000;
  await shared().send("SET", PREFIX + name, token, "PX", "60000");
  await shared().send("SET", RECORD_PREFIX + PREFIX + name, `${fence}+${token}`, "PX", "60000");

  const { stdout } = await onTerminal(process.execPath, COMMAND, "status", name, ...HERE).finished;
  const [header = [], row = []] = stdout.split("\r\n").map((line) => line.split(/ {2,}/));
  expect(row[header.indexOf("HELD")]).toBe(expected);
});

test.concurrent("status --watch redraws its table until Ctrl-C", async ({ expect }) => {
  const prefix = `${PREFIX}${fresh("apart")}:`;
  const words = ["status", "--watch", "100ms", "--redis", HERE[1] as string, "--prefix", prefix];
  const running = onTerminal(process.execPath, COMMAND, ...words);
  const screen = () => running.out().split(CLEAR).at(-1) ?? "";
  const shows = (text: RegExp) => expect.poll(screen, { message: `the screen did not show ${text}` }).toMatch(text);
  await shows(/^No locks are held/);
  await shared().send("SET", `${prefix}new`, "x", "PX", "60000");
  await shows(
    /^NAME +STATE +LEFT +HELD +SINCE +WAITING +OWNER\r\nnew +held +\d+\.\d s +- +- +- +-\r\n\r\nTo see an OWNER.*\r\n.*--owner.*\r\n$/,
  );
  await shared().send("DEL", `${prefix}new`);
  await shows(/^No locks are held[^\n]*\n$/);
  type(running, CTRL_C);
  expect((await running.finished).code).toBe(0);
  // The output consists of complete frames, each on a cleared screen.
  const [before, ...pictures] = running.out().replace("^C", "").split(CLEAR);
  expect(before).toBe("");
  for (const picture of pictures) expect(picture).toMatch(/^(No lock[^\n]*|NAME[^\n]*\nnew[^\n]*(\n[^\n]*){3})\n$/);
});
