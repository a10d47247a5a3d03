// When `run` and its watchdog signal the command, in virtual time. The processes are fakes, so nothing is spawned or
// signaled here. lost.test.ts and watchdog.test.ts check the outcomes with real ones.
import { EventEmitter } from "node:events";
import type { Lease } from "holdfast";
import { afterEach, beforeEach, describe, expect, test, vi } from "vitest";
import type { Group } from "../../../cli/run/group.ts";
import { timeUntil } from "../../../cli/run/terminate.ts";
import type { WatchdogMessage } from "../../../cli/run/watchdog.ts";

const TTL = 30_000;
const GRACE = 5000;
/** How long before the lease expires SIGKILL is due. */
const MARGIN = 100;
/** How much of the grace period the watchdog leaves for `run` to act first. */
const HEAD_START = 100;
/** What is left of a new or renewed lease. It is less than the TTL, because the request took time. */
const REMAINING = 29_321;
/** Larger than any real process ID. */
const PID = 2 ** 31 - 1;

let mocked: string[] = [];
function mock(path: string, exports: object): void {
  mocked.push(path);
  vi.doMock(path, () => exports);
}

// Test files share their modules, so the mocks only apply to fresh copies.
beforeEach(() => {
  vi.resetModules();
  vi.useFakeTimers({ now: 0 });
  mock("node:timers/promises", { setTimeout: (ms: number) => new Promise((resolve) => setTimeout(resolve, ms)) });
});
afterEach(() => {
  vi.restoreAllMocks();
  vi.useRealTimers();
  for (const path of mocked) vi.doUnmock(path);
  mocked = [];
  vi.resetModules();
});

const advanceTo = (time: number) => vi.advanceTimersByTimeAsync(time - Date.now());

/** The latest command. If a test makes it emit "exit", its group stays behind. */
let child: EventEmitter;
/** Until when one of its processes is draining a pipe. */
let drainsUntil: number;

/** Mocks a command that only exits on SIGKILL. Returns the time at which it first receives each signal. */
function mockCommand(): Partial<Record<NodeJS.Signals, number>> {
  const received: Partial<Record<NodeJS.Signals, number>> = {};
  child = Object.assign(new EventEmitter(), { pid: PID });
  drainsUntil = 0;
  function send(signal: NodeJS.Signals): void {
    if ("SIGKILL" in received || signal === "SIGCONT") return;
    received[signal] ??= Date.now();
    if (signal === "SIGKILL") child.emit("exit", null, signal);
  }
  const group: Group = {
    signalProcessGroup: send,
    signalAllMembers: send,
    hasRunningMembers: () => !("SIGKILL" in received),
    hasDrainingMembers: () => Date.now() < drainsUntil,
    signalIfInOwnGroup: () => {},
    hasStrays: () => false,
    terminateOnce: () => send("SIGTERM"),
    watchMembers: () => () => {},
  };
  mock("node:child_process", { spawn: () => child });
  mock("../../../cli/run/group.ts", { groupOf: () => group });
  return received;
}

/** Returns a function that postpones every timer that was set in the meantime until after the lease has expired. */
function suspendableTimers(): () => void {
  const schedule = setTimeout;
  let suspended = false;
  const spy = vi
    .spyOn(globalThis, "setTimeout")
    .mockImplementation((callback, ms) => schedule(() => (suspended ? schedule(callback, TTL) : callback()), ms));
  return () => {
    suspended = true;
    spy.mockRestore();
  };
}

/** Starts `run` at time 0. Its messages do not reach the watchdog until `suspend` or `kill` is called. */
async function startRun(grace = GRACE) {
  const received = mockCommand();
  const messages: WatchdogMessage[] = [];
  mock("../../../cli/run/watchdog-client.ts", { startWatchdog: () => ({ send: messages.push.bind(messages) }) });
  const { runUnderLease } = await import("../../../cli/run/child.ts");

  const suspendTimers = suspendableTimers();
  let expiresAt = REMAINING;
  let renewed = () => {};
  const loss = new AbortController();
  const lease = {
    token: "virtual",
    signal: loss.signal,
    get held() {
      return !loss.signal.aborted && Date.now() < expiresAt;
    },
    remaining: () => expiresAt - Date.now(),
    verify: async () => {},
    release: async () => true,
  };
  const ended = runUnderLease(lease as unknown as Lease, {
    command: ["virtual"],
    grace,
    ttl: TTL,
    timeout: 1000,
    leads: true,
    env: {},
    interruptListener: { stopListening() {} },
    onRenewed: (listener) => (renewed = listener),
    onLost() {},
    onLeftBehind() {},
    onUnreleased() {},
    onWatchdogLost() {},
  });

  /** Stops the timers of `run`, and starts the real watchdog with the messages so far. Returns its input. */
  async function suspend(): Promise<EventEmitter> {
    suspendTimers();
    const lines = new EventEmitter();
    mock("node:readline", { createInterface: () => lines });
    // The watchdog is a program, which must neither exit this process nor make it ignore signals.
    vi.spyOn(process, "exit").mockReturnValue(undefined as never);
    const on = vi.spyOn(process, "on").mockReturnValue(process);
    await import("../../../cli/run/watchdog.ts").finally(() => on.mockRestore());
    for (const message of messages) lines.emit("line", JSON.stringify(message));
    return lines;
  }

  return {
    received,
    suspend,
    kill: async () => (await suspend()).emit("close"),
    lose: (reason: string) => loss.abort({ reason }),
    /** Returns the new expiry. */
    renew(): number {
      expiresAt = Date.now() + REMAINING;
      renewed();
      return expiresAt;
    },
    /** The times at which the deadlines that were sent to the watchdog pass. */
    deadlines: () => messages.flatMap(({ deadline }) => (deadline ? Date.now() + timeUntil(deadline) : [])),
    /** Lets the lease expire, and resolves to the result of `run`. */
    async finish() {
      await vi.advanceTimersByTimeAsync(2 * TTL);
      expect(received).toHaveProperty("SIGKILL");
      return ended;
    },
  };
}

describe("run", () => {
  test("gives the watchdog the lease's own deadline, at the start and after a renewal", async () => {
    const run = await startRun();
    await advanceTo(10_000);
    const expiry = run.renew();
    const deadlines = run.deadlines();
    await run.finish();
    expect(deadlines).toEqual([REMAINING, expiry]);
  });

  test("ends the grace period before the first lease expires", async () => {
    const run = await startRun();
    expect(await run.finish()).toMatchObject({ signal: "SIGKILL", lossReason: "expired" });
    expect(run.received).toEqual({ SIGTERM: REMAINING - MARGIN - GRACE, SIGKILL: REMAINING - MARGIN });
  });

  test("ends the grace period before a renewed lease expires", async () => {
    const run = await startRun();
    await advanceTo(10_000);
    const expiry = run.renew();
    await run.finish();
    expect(run.received).toEqual({ SIGTERM: expiry - MARGIN - GRACE, SIGKILL: expiry - MARGIN });
  });

  test("sends only SIGKILL if there is no grace period", async () => {
    const run = await startRun(0);
    await run.finish();
    expect(run.received).toEqual({ SIGKILL: REMAINING - MARGIN });
  });

  test("sends SIGTERM as soon as the lock is lost, and SIGKILL after the grace period", async () => {
    const run = await startRun();
    await advanceTo(1234);
    run.lose("deleted");
    expect(await run.finish()).toMatchObject({ lossReason: "deleted" });
    expect(run.received).toEqual({ SIGTERM: 1234, SIGKILL: 1234 + GRACE });
  });

  test.each([
    ["250 ms after a success", 0, 1000, 1250],
    ["immediately after a failure", 1, 1000, 1000],
    ["in time for the grace period", 0, REMAINING - MARGIN - GRACE - 50, REMAINING - MARGIN - GRACE],
  ])("terminates leftover processes %s", async (_, code, exitsAt, expected) => {
    const run = await startRun();
    await advanceTo(exitsAt);
    child.emit("exit", code, null);
    expect(await run.finish()).toEqual({ code, signal: null });
    expect(run.received).toEqual({ SIGTERM: expected, SIGKILL: expected + GRACE });
  });

  test("ignores a renewal that arrives during the grace period", async () => {
    const run = await startRun();
    await advanceTo(REMAINING - 1000);
    run.renew();
    expect(run.deadlines()).toEqual([REMAINING]);
    await run.finish();
    expect(run.received.SIGKILL).toBe(REMAINING - MARGIN);
  });

  test("shortens the grace period if the machine slept through part of it", async () => {
    const run = await startRun();
    // Only the wall clock advances during sleep.
    vi.setSystemTime(REMAINING - 2000);
    await run.finish();
    expect(run.received).toEqual({ SIGTERM: REMAINING - 1500, SIGKILL: REMAINING - MARGIN });
  });
});

describe("a leftover that is draining a pipe", () => {
  async function startDraining({ until = Infinity, code = 0 } = {}) {
    const run = await startRun();
    drainsUntil = until;
    child.emit("exit", code, null);
    return run;
  }

  test.each([
    ["until 250 ms after it has finished", { until: 10_000 }, 10_250],
    ["for at most a minute", {}, 60_250],
    ["only if the command has succeeded", { code: 1 }, 0],
  ])("delays the termination %s", async (_, options, expected) => {
    const run = await startDraining(options);
    for (const time of [20_000, 40_000, 60_000]) {
      await advanceTo(time);
      run.renew();
    }

    expect(await run.finish()).not.toHaveProperty("lossReason");
    expect(run.received).toEqual({ SIGTERM: expected, SIGKILL: expected + GRACE });
  });

  test("is terminated before the lease expires, which counts as a loss", async () => {
    const run = await startDraining();

    expect(await run.finish()).toMatchObject({ lossReason: "expired", isLossDetectedAfterExit: false });
    expect(run.received).toEqual({ SIGTERM: REMAINING - MARGIN - GRACE, SIGKILL: REMAINING - MARGIN });
  });

  test("is terminated as soon as the lock is lost", async () => {
    const run = await startDraining();
    await advanceTo(1234);
    run.lose("max-hold");

    expect(await run.finish()).toMatchObject({ lossReason: "max-hold" });
    expect(run.received).toEqual({ SIGTERM: 1234, SIGKILL: 1234 + GRACE });
  });

  test("makes run report a signal that cuts it off", async () => {
    const run = await startDraining();
    await advanceTo(1000);
    process.listeners("SIGTERM").at(-1)?.("SIGTERM");

    expect(await run.finish()).toEqual({ code: null, signal: "SIGTERM" });
    expect(run.received.SIGKILL).toBeLessThan(1100 + GRACE);
  });
});

describe("the watchdog", () => {
  test("kills the command before the first lease expires if run is suspended", async () => {
    const run = await startRun();
    await run.suspend();
    await run.finish();
    expect(run.received).toEqual({ SIGTERM: REMAINING - MARGIN - GRACE + HEAD_START, SIGKILL: REMAINING - MARGIN });
  });

  test("kills the command before a renewed lease expires if run is suspended", async () => {
    const run = await startRun();
    await advanceTo(10_000);
    const expiry = run.renew();
    await run.suspend();
    await run.finish();
    expect(run.received).toEqual({ SIGTERM: expiry - MARGIN - GRACE + HEAD_START, SIGKILL: expiry - MARGIN });
  });

  test("sends the SIGKILL if run is suspended during the grace period", async () => {
    const run = await startRun();
    await advanceTo(REMAINING - 1000);
    await run.suspend();
    await run.finish();
    expect(run.received).toEqual({ SIGTERM: REMAINING - MARGIN - GRACE, SIGKILL: REMAINING - MARGIN });
  });

  test("sends SIGTERM as soon as run is killed, and SIGKILL after the grace period", async () => {
    const run = await startRun();
    await advanceTo(1234);
    await run.kill();
    await run.finish();
    expect(run.received).toEqual({ SIGTERM: 1234, SIGKILL: 1234 + GRACE });
  });
});
