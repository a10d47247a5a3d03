import { expect, test } from "vitest";
import { PORTS } from "../../../adapters/js-scripts/all.ts";
import type { ScriptPort } from "../../../adapters/js-scripts/port.ts";
import { MemoryData } from "../../../adapters/memory/data.ts";
import { FAILURE_KIND, failureValueOf, readStoredResult, resultValueOf } from "../../../src/protocol/stored-result.ts";
import { ENOUGH } from "./small-scope/explore.ts";

const LOCK = "lock:x";
const KEYS = [LOCK, `fence.7t5:${LOCK}`, `result.qdb:${LOCK}`] as const;
const LIFE = 3_600_000;

/** Which result a caller accepts: any, one whose computation started after its call, or any but the first offered. */
type Wish = "any" | "fresh" | "another";

/** What the release of a caller's computation stores. */
type Ending = "result" | "failure" | "nothing";

/** A caller, all of which share failures. By default, it stores a result. */
interface Role {
  wish: Wish;
  stores?: Ending;
}

interface Caller extends Required<Role> {
  phase: "idle" | "asks" | "waits" | "computes" | "releases" | "done";
  /** Only a result with a larger fencing token counts. It is "" until the last fencing token is known. */
  after: string;
  /** The same for a failure. It is "" until the caller has waited or rejected a result. */
  failuresAfter: string;
  /** The fencing tokens of computations that started before the call, or of the result that the caller rejected. */
  early: string[];
  /** The fencing tokens of the failures that were stored before the call. */
  earlyFailures: string[];
  fence: string;
}

interface Request {
  from: number;
  script: "flight-acquire" | "result-release" | "release";
  args: string[];
  copy: boolean;
}

/** One lock on one server, with its callers. It is plain data, so its JSON identifies the state. */
interface World {
  stored: Record<string, string>;
  callers: Caller[];
  /** Requests in flight. One may be a duplicate of a request that was already executed. */
  requests: Request[];
  replies: { from: number; reply: string[] }[];
  begun: string[];
  /** Every value that a release has stored, oldest first. */
  written: string[];
  /** The number of executed requests, which also serves as the server's clock in microseconds. */
  executed: number;
  /** Keys that may disappear once: the lock can expire, and Redis can evict the record. */
  mishaps: string[];
}

type Step = [label: string, take: (world: World) => void];

const tokenOf = (caller: number) => `t${String(caller).repeat(22)}`;
const ASK = PORTS["flight-acquire"];

function sendAcquire(world: World, from: number): void {
  const caller = world.callers[from] as Caller;
  caller.phase = "asks";
  const args = [tokenOf(from), "1000", `${LIFE}`, "", caller.failuresAfter, caller.after];
  world.requests.push({ from, script: "flight-acquire", args, copy: false });
}

function sendRelease(world: World, from: number): void {
  const caller = world.callers[from] as Caller;
  caller.phase = "done";

  const args = [tokenOf(from), "0", `${LIFE}`];
  if (caller.stores === "nothing") {
    world.requests.push({ from, script: "release", args, copy: false });
    return;
  }

  const fence = Number(caller.fence);
  const value = caller.stores === "result" ? resultValueOf(fence, `made by ${from}`) : failureValueOf(fence);
  world.requests.push({ from, script: "result-release", args: [...args, `${LIFE}`, value], copy: false });
}

function findFailureFences(values: string[]): string[] {
  return values.map(readStoredResult).flatMap((stored) => (stored?.kind === FAILURE_KIND ? stored.fence : []));
}

function executeRelease(world: World, { script, args }: Request): void {
  const before = world.stored[KEYS[2]];
  execute(world, args, PORTS[script]);

  const after = world.stored[KEYS[2]];
  if (after && after !== before) world.written.push(after);
}

/** A failure that is new to a waiter must reach it, unless another release has replaced that failure. */
function executeAcquire(world: World, { from, args, copy }: Request, script: ScriptPort): void {
  const reply = execute(world, args, script);
  if (copy) return;

  const { failuresAfter } = world.callers[from] as Caller;
  const [failure] = findFailureFences(world.written.slice(-1));
  const isOwed = failuresAfter !== "" && Number(failure) > Number(failuresAfter);
  if (isOwed && reply[0] !== "failed") throw new Error("a waiter has missed a failure");
  world.replies.push({ from, reply });
}

function execute(world: World, args: string[], script: ScriptPort): string[] {
  const data = new MemoryData(() => 1_800_000_000_000);
  world.executed++;
  data.time = () => 1_800_000_000_000_000 + world.executed;
  for (const [key, value] of Object.entries(world.stored)) data.set(key, value, LIFE);
  const reply = script(data, script === PORTS.release ? [KEYS[0], KEYS[1]] : [...KEYS], args) as unknown[];
  world.stored = Object.fromEntries(data.keys().map((key) => [key, data.get(key) as string]));
  return reply.map(String);
}

function receive(world: World, from: number, [outcome, , fence = ""]: string[]): void {
  const caller = world.callers[from] as Caller;
  if (caller.phase !== "asks") return;
  if (outcome === "granted") {
    Object.assign(caller, { phase: "computes", fence });
    world.begun.push(fence);
  } else if (outcome === "kept") {
    if (caller.early.includes(fence)) throw new Error(`a caller that wants ${caller.wish} got what was there before`);
    const refuses = caller.wish === "another" && !caller.early.length;
    Object.assign(
      caller,
      refuses ? { phase: "waits", after: fence, failuresAfter: fence, early: [fence] } : { phase: "done" },
    );
  } else if (outcome === "failed") {
    const isEarly = caller.early.includes(fence) || caller.earlyFailures.includes(fence);
    if (isEarly) throw new Error(`a caller that wants ${caller.wish} got an earlier failure`);
    caller.phase = "done";
  } else {
    caller.phase = "waits";
    caller.after ||= fence;
    caller.failuresAfter ||= fence || "0";
  }
}

function stepsOf(world: World, script: ScriptPort): Step[] {
  const steps: Step[] = world.mishaps.map((key) => [
    `${key} is gone`,
    (next) => {
      delete next.stored[key];
      next.mishaps = next.mishaps.filter((each) => each !== key);
    },
  ]);
  for (const [at, request] of world.requests.entries()) {
    const { from, copy } = request;
    const run = (next: World, stays: boolean) => {
      next.requests.splice(at, 1);
      if (stays) next.requests.push({ ...request, copy: true });
      if (request.script === "flight-acquire") executeAcquire(next, request, script);
      else executeRelease(next, request);
    };
    const what = `${copy ? "a copy of " : ""}the request of ${from}`;
    steps.push([`${what} is executed`, (next) => run(next, false)]);
    if (!copy) steps.push([`${what} is executed, and a copy stays behind`, (next) => run(next, true)]);
  }
  for (const [at, { from, reply }] of world.replies.entries())
    steps.push([
      `${from} is answered ${reply[0]}`,
      (next) => {
        next.replies.splice(at, 1);
        receive(next, from, reply);
      },
    ]);
  for (const [from, { phase }] of world.callers.entries()) {
    if (phase === "idle")
      steps.push([
        `${from} calls`,
        (next) => {
          const caller = next.callers[from] as Caller;
          if (caller.wish === "fresh") caller.early = [...next.begun];
          caller.earlyFailures = findFailureFences(next.written);
          sendAcquire(next, from);
        },
      ]);
    if (phase === "waits") steps.push([`${from} asks again`, (next) => sendAcquire(next, from)]);
    if (phase === "computes") steps.push([`${from} has computed`, (next) => sendRelease(next, from)]);
  }
  return steps;
}

/** Copies the parts that a step mutates. */
const copyOf = (world: World): World => ({
  ...world,
  stored: { ...world.stored },
  callers: world.callers.map((caller) => ({ ...caller })),
  requests: [...world.requests],
  replies: [...world.replies],
  begun: [...world.begun],
  written: [...world.written],
});

/** Creates a world in which the steps with these labels have been taken. */
function createWorld(roles: Role[], labels: string[] = []): World {
  const callers = roles.map(({ wish, stores = "result" }): Caller => {
    const after = wish === "fresh" ? "" : "0";
    return { wish, stores, phase: "idle", after, failuresAfter: "", early: [], earlyFailures: [], fence: "" };
  });
  const mishaps = [KEYS[0], KEYS[1]];
  const world = { stored: {}, callers, requests: [], replies: [], begun: [], written: [], executed: 0, mishaps };

  for (const label of labels) {
    const [, take] = stepsOf(world, ASK).find(([each]) => each === label) as Step;
    take(world);
  }
  return world;
}

/** Explores every step from every state. Returns the shortest path on which a caller gets a wrong outcome. */
function explore(first: World, depth: number, script: ScriptPort = ASK): { states: number; broken?: string } {
  let frontier: { text: string; path: string[] }[] = [{ text: JSON.stringify(first), path: [] }];
  const seen = new Set(frontier.map(({ text }) => text));
  for (let taken = 0; taken < depth; taken++) {
    const next: typeof frontier = [];
    for (const { text, path } of frontier) {
      const before = JSON.parse(text) as World;
      for (const [label, take] of stepsOf(before, script)) {
        const world = copyOf(before);
        try {
          take(world);
        } catch (error) {
          return { states: seen.size, broken: [...path, label, (error as Error).message].join("\n") };
        }
        // States at the last depth are not expanded, so skip serializing them, which is most of the cost.
        if (taken === depth - 1 && seen.size > ENOUGH) continue;
        const after = JSON.stringify(world);
        if (seen.has(after)) continue;
        seen.add(after);
        next.push({ text: after, path: [...path, label] });
      }
    }
    frontier = next;
  }
  return { states: seen.size };
}

test.each<[Wish, Wish, number]>([
  ["fresh", "fresh", 12],
  ["any", "fresh", 12],
  ["any", "another", 12],
])("no interleaving gives a caller a stale result: %s, %s", (one, other, depth) => {
  const { states, broken } = explore(createWorld([{ wish: one }, { wish: other }]), depth);
  expect(broken).toBeUndefined();
  expect(states).toBeGreaterThan(1000);
});

test.each<[string, Wish, (after: string) => string]>([
  ["the first request of a fresh caller accepts no result", "fresh", (after) => after || "0"],
  ["a result with the last known fencing token does not count", "fresh", (after) => after && `${Number(after) - 1}`],
  ["a rejected result does not count", "another", () => "0"],
])("the shortest counterexample is found without the rule that %s", (_, wish, changed) => {
  const script: ScriptPort = (data, keys, args) => ASK(data, keys, [...args.slice(0, 5), changed(args[5] as string)]);
  expect(explore(createWorld([{ wish: "any" }, { wish }]), 12, script).broken).toMatch(/got what was there before$/);
});

test("a counterexample is found if the server's time does not replace a lost record", () => {
  const script: ScriptPort = (data, keys, args) => {
    const reply = ASK(data, keys, args) as unknown[];
    if (reply[0] === "busy" && !args[5] && data.get(keys[1]) === undefined) reply[2] = "1";
    return reply;
  };
  expect(explore(createWorld([{ wish: "any" }, { wish: "fresh" }]), 12, script).broken).toMatch(
    /fence.7t5:lock:x is gone[\s\S]*got what was there before$/,
  );
});

/** Three callers need more steps than can be explored, so the first one is about to store its failure. */
function createFailingWorld(waiter: Role, newcomer: Role): World {
  const labels = ["0 calls", "the request of 0 is executed", "0 is answered granted", "0 has computed"];
  return createWorld([{ wish: "any", stores: "failure" }, waiter, newcomer], labels);
}
const FAILING_DEPTH = 9;

test.each<[Role, Role]>([
  [{ wish: "any" }, { wish: "any", stores: "nothing" }],
  [{ wish: "another" }, { wish: "any" }],
  [{ wish: "fresh" }, { wish: "fresh", stores: "failure" }],
])("a failure reaches its waiters, and no later caller: %j, %j", (waiter, newcomer) => {
  const { states, broken } = explore(createFailingWorld(waiter, newcomer), FAILING_DEPTH);

  expect(broken).toBeUndefined();
  expect(states).toBeGreaterThan(1000);
});

test("a counterexample is found if a grant deletes the failure", () => {
  const script: ScriptPort = (data, keys, args) => {
    const reply = ASK(data, keys, args) as unknown[];
    if (reply[0] === "granted") data.delete(KEYS[2]);
    return reply;
  };
  const world = createFailingWorld({ wish: "any" }, { wish: "any" });

  expect(explore(world, FAILING_DEPTH, script).broken).toMatch(/has missed a failure$/);
});

test("a counterexample is found if a later caller does not learn the failure's fencing token", () => {
  const script: ScriptPort = (data, keys, args) => {
    const reply = ASK(data, keys, args) as unknown[];
    if (reply[0] === "busy") reply[2] = "";
    return reply;
  };
  const world = createFailingWorld({ wish: "any" }, { wish: "any" });

  expect(explore(world, FAILING_DEPTH, script).broken).toMatch(/got an earlier failure$/);
});
