import { spawn } from "node:child_process";
import fs from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import { createLocks } from "holdfast";
import { memory } from "holdfast/memory";
import { afterAll, expect, onTestFinished, test, vi } from "vitest";
import { runUnderLease, type SupervisorOptions } from "../../../cli/run/child.ts";
import { type Group, groupOf } from "../../../cli/run/group.ts";
import { listFromPs, listProcesses } from "../../../cli/run/processes.ts";
import { deadlineIn, killMargin, terminateGroup, timeUntil, watchdogDelay } from "../../../cli/run/terminate.ts";
import type { WatchdogClient } from "../../../cli/run/watchdog-client.ts";

const watchdog = vi.hoisted(() => ({ start: (): WatchdogClient => ({ send() {} }) }));
vi.mock("../../../cli/run/watchdog-client.ts", () => ({ startWatchdog: () => watchdog.start() }));

const sleeper = spawn("sleep", ["60"], { detached: true, stdio: "ignore" });
const locks = createLocks(memory());
afterAll(async () => {
  sleeper.kill("SIGKILL");
  await locks.close();
});

/** A child appears here as soon as `spawn` returns. */
const children = () => listProcesses().flatMap(({ pid, parent }) => (parent === process.pid ? pid : []));

const work: SupervisorOptions = {
  command: ["sleep", "60"],
  grace: 0,
  ttl: 30_000,
  timeout: 1000,
  leads: true,
  env: process.env,
  interruptListener: { stopListening() {} },
  onRenewed() {},
  onLost() {},
  onLeftBehind() {},
  onUnreleased() {},
  onWatchdogLost() {},
};

test("a failure during startup does not leave the command running without the lock", async () => {
  const before = children();
  watchdog.start = () => {
    throw new Error("EMFILE");
  };
  await expect(runUnderLease(await locks.acquire("fails"), work)).rejects.toThrow("EMFILE");
  expect(children().filter((pid) => !before.includes(pid))).toEqual([]);
});

test("the watchdog is told about the command before it is spawned, and gets its process ID afterwards", async () => {
  const before = children();
  const sent: [pid: number | undefined, started: number[]][] = [];
  watchdog.start = () => ({
    send({ command }) {
      if (!command) return;
      sent.push([command.pid, children().filter((pid) => !before.includes(pid))]);
      if (command.pid) process.kill(command.pid, "SIGKILL");
    },
  });
  expect(await runUnderLease(await locks.acquire("told"), work)).toMatchObject({ signal: "SIGKILL" });
  const pid = sent[1]?.[0] as number;
  expect(sent).toEqual([
    [undefined, []],
    [pid, [pid]],
  ]);
});

test("ps and /proc agree on everything except the session", () => {
  for (const list of [listFromPs(), listProcesses()]) {
    const found = list.find(({ pid }) => pid === sleeper.pid);
    expect(found).toMatchObject({ pid: sleeper.pid, parent: process.pid, group: sleeper.pid });
  }
});

/** A fake group that records signals and exits on `endsAt`. */
function fakeGroup(endsAt: NodeJS.Signals, strays = false): { group: Group; received: string[] } {
  const received: string[] = [];
  const send = (signal: NodeJS.Signals) => void received.push(signal);
  const group: Group = {
    signalProcessGroup: send,
    signalAllMembers: send,
    hasRunningMembers: () => !received.includes(endsAt),
    hasDrainingMembers: () => false,
    signalIfInOwnGroup: () => {},
    hasStrays: () => strays,
    terminateOnce: () => send("SIGTERM"),
    watchMembers: () => () => {},
  };
  return { received, group };
}

test("SIGKILL follows SIGTERM after the grace period, and is immediate if no time is left", async () => {
  for (const [endsAt, grace, time, expected] of [
    ["SIGTERM", 60_000, 60_000, ["SIGTERM", "SIGCONT"]],
    ["SIGKILL", 50, 60_000, ["SIGTERM", "SIGCONT", "SIGKILL"]],
    ["SIGKILL", 60_000, -5, ["SIGKILL"]],
  ] as const) {
    const { group, received } = fakeGroup(endsAt);
    expect(await terminateGroup(group, grace, () => time, "lost")).toBe(true);
    expect(received).toEqual(expected);
  }
  // A member that is killed cannot have terminated its children outside the group, but one that exits on SIGTERM has.
  expect(await terminateGroup(fakeGroup("SIGKILL", true).group, 0, () => 60_000, "lost")).toBe(false);
  expect(await terminateGroup(fakeGroup("SIGTERM", true).group, 60_000, () => 60_000, "lost")).toBe(true);
});

test("a deadline passes as soon as the wall clock or the monotonic clock reaches it", () => {
  const deadline = deadlineIn(60_000);

  expect(timeUntil(deadline)).toBeGreaterThan(0);
  expect(timeUntil({ ...deadline, wall: Date.now() - 1 })).toBeLessThan(0);
  expect(timeUntil({ ...deadline, mono: 0 })).toBeLessThan(0);
});

test("the safety margin is a tenth of the TTL, and at most 100 ms", () => {
  expect(killMargin(200)).toBe(20);
  expect(killMargin(30_000)).toBe(100);
});

test("the watchdog waits 100 ms into the grace period, but never past the time for SIGKILL", () => {
  expect(watchdogDelay(1000, 300, false)).toBe(800);
  expect(watchdogDelay(1000, 300, true)).toBe(1000);

  // With --ttl 400ms --grace 0, SIGKILL is due while the safety margin is still left.
  expect(watchdogDelay(0, 0, false)).toBe(0);
  expect(watchdogDelay(0, 99, false)).toBe(0);
});

test("the list includes a process that starts while /proc is being read", () => {
  let latePid: number | undefined;
  const read = vi.spyOn(fs, "readFileSync").mockImplementationOnce((path) => {
    const late = spawn("sleep", ["60"], { stdio: "ignore" });
    onTestFinished(() => void late.kill("SIGKILL"));
    latePid = late.pid;
    return fs.readFileSync(path, "latin1");
  });
  syncBuiltinESMExports();

  const listed = children();
  read.mockRestore();
  syncBuiltinESMExports();

  expect(listed).toContain(latePid);
});

/** Replaces /proc and `process.kill`. `table` has the parent, group and session of each process ID. */
function imitateProcesses(table: Map<number, string>, readEnvironment: (pid: number) => string = () => "") {
  const kill = vi.spyOn(process, "kill").mockReturnValue(true);
  vi.spyOn(fs, "readdirSync").mockImplementation(() => [...table.keys()].map(String) as never);
  const read = vi.spyOn(fs, "readFileSync").mockImplementation((path) => {
    const [, , pid, file] = `${path}`.split("/");
    return file === "environ" ? readEnvironment(Number(pid)) : `${pid} (sh) S ${table.get(Number(pid))}`;
  });
  syncBuiltinESMExports();

  onTestFinished(() => {
    vi.restoreAllMocks();
    syncBuiltinESMExports();
  });
  return { kill, read };
}

/** Above the largest process ID of Linux. */
const [SHELL, COMMAND, CHILD, GRANDCHILD] = [5_000_000, 5_000_001, 5_000_002, 5_000_003];
const MEMBERSHIP = { pid: COMMAND, leads: true, mark: "MARK=1", session: SHELL, group: SHELL };

test("SIGTERM reaches a member in another process group, but not the cleanup that it starts", () => {
  const table = new Map([[CHILD, `${COMMAND} ${CHILD} ${COMMAND}`]]);
  const { kill } = imitateProcesses(table);
  kill.mockImplementationOnce(() => {
    table.set(GRANDCHILD, `${COMMAND} ${GRANDCHILD} ${COMMAND}`);
    return true;
  });

  groupOf(MEMBERSHIP).signalAllMembers("SIGTERM");

  expect(kill.mock.calls.map(([pid]) => pid)).toEqual([-COMMAND, CHILD]);
});

test("SIGTERM does not wait until every process has been read", () => {
  const { kill, read } = imitateProcesses(new Map([[COMMAND, `${SHELL} ${COMMAND} ${COMMAND}`]]));

  groupOf(MEMBERSHIP).signalAllMembers("SIGTERM");

  expect(kill).toHaveBeenCalledBefore(read);
});

test("in the foreground, a member that forks and exits before it is recognized does not hide its child", () => {
  const orphan = `1 ${SHELL} ${SHELL}`;
  const table = new Map([[CHILD, orphan]]);
  imitateProcesses(table, (pid) => {
    if (pid === GRANDCHILD) return MEMBERSHIP.mark;

    table.delete(CHILD);
    table.set(GRANDCHILD, orphan);
    throw new Error("ENOENT");
  });

  expect(groupOf({ ...MEMBERSHIP, leads: false }).hasRunningMembers()).toBe(true);
});
