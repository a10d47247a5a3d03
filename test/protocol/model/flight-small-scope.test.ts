import { expect, test } from "vitest";
import { PORTS } from "../../../adapters/js-scripts/all.ts";
import type { ScriptPort } from "../../../adapters/js-scripts/port.ts";
import { MemoryData } from "../../../adapters/memory/data.ts";
import { ENOUGH } from "./small-scope/explore.ts";

const LOCK = "lock:x";
const KEYS = [LOCK, `fence.7t5:${LOCK}`, `result.qdb:${LOCK}`] as const;
const LIFE = 3_600_000;

/** Which result a caller accepts: any, one whose computation started after its call, or any but the first offered. */
type Wish = "any" | "fresh" | "another";

interface Caller {
  wish: Wish;
  phase: "idle" | "asks" | "waits" | "computes" | "releases" | "done";
  /** Only a result with a larger fencing token counts. It is "" until the last fencing token is known. */
  after: string;
  /** The fencing tokens of computations that started before the call, or of the result that the caller rejected. */
  early: string[];
  fence: string;
}

/** One lock on one server, with its callers. It is plain data, so its JSON identifies the state. */
interface World {
  stored: Record<string, string>;
  callers: Caller[];
  /** Requests in flight. One may be a duplicate of a request that was already executed. */
  requests: { from: number; args: string[]; copy: boolean }[];
  replies: { from: number; reply: string[] }[];
  begun: string[];
  /** The number of executed requests, which also serves as the server's clock in microseconds. */
  executed: number;
  /** Keys that may disappear once: the lock can expire, and Redis can evict the record. */
  mishaps: string[];
}

type Step = [label: string, take: (world: World) => void];

const tokenOf = (caller: number) => `t${String(caller).repeat(22)}`;
const ASK = PORTS["flight-acquire"];
const LEAVE = PORTS["result-release"];

function sendAcquire(world: World, from: number): void {
  const caller = world.callers[from] as Caller;
  caller.phase = "asks";
  world.requests.push({ from, args: [tokenOf(from), "1000", `${LIFE}`, "", "", caller.after], copy: false });
}

function execute(world: World, args: string[], script: ScriptPort): string[] {
  const data = new MemoryData(() => 1_800_000_000_000);
  world.executed++;
  data.time = () => 1_800_000_000_000_000 + world.executed;
  for (const [key, value] of Object.entries(world.stored)) data.set(key, value, LIFE);
  const reply = script(data, [...KEYS], args) as unknown[];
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
    Object.assign(caller, refuses ? { phase: "waits", after: fence, early: [fence] } : { phase: "done" });
  } else {
    caller.phase = "waits";
    caller.after ||= fence;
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
  for (const [at, { from, args, copy }] of world.requests.entries()) {
    const run = (next: World, stays: boolean) => {
      next.requests.splice(at, 1);
      if (stays) next.requests.push({ from, args, copy: true });
      const leaves = args.length === 5;
      const reply = execute(next, args, leaves ? LEAVE : script);
      if (!copy && !leaves) next.replies.push({ from, reply });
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
          sendAcquire(next, from);
        },
      ]);
    if (phase === "waits") steps.push([`${from} asks again`, (next) => sendAcquire(next, from)]);
    if (phase === "computes")
      steps.push([
        `${from} has computed`,
        (next) => {
          const caller = next.callers[from] as Caller;
          caller.phase = "done";
          const args = [tokenOf(from), "0", `${LIFE}`, `${LIFE}`, `${caller.fence} =made by ${from}`];
          next.requests.push({ from, args, copy: false });
        },
      ]);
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
});

/** Explores every step from every state. Returns the shortest path on which a caller gets a stale result. */
function explore(wishes: Wish[], depth: number, script: ScriptPort = ASK): { states: number; broken?: string } {
  const callers = wishes.map((wish): Caller => {
    return { wish, phase: "idle", after: wish === "fresh" ? "" : "0", early: [], fence: "" };
  });
  const mishaps = [KEYS[0], KEYS[1]];
  const first = { stored: {}, callers, requests: [], replies: [], begun: [], executed: 0, mishaps };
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
  const { states, broken } = explore([one, other], depth);
  expect(broken).toBeUndefined();
  expect(states).toBeGreaterThan(1000);
});

test.each<[string, Wish, (after: string) => string]>([
  ["the first request of a fresh caller accepts no result", "fresh", (after) => after || "0"],
  ["a result with the last known fencing token does not count", "fresh", (after) => after && `${Number(after) - 1}`],
  ["a rejected result does not count", "another", () => "0"],
])("the shortest counterexample is found without the rule that %s", (_, wish, changed) => {
  const script: ScriptPort = (data, keys, args) => ASK(data, keys, [...args.slice(0, 5), changed(args[5] as string)]);
  expect(explore(["any", wish], 12, script).broken).toMatch(/got what was there before$/);
});

test("a counterexample is found if the server's time does not replace a lost record", () => {
  const script: ScriptPort = (data, keys, args) => {
    const reply = ASK(data, keys, args) as unknown[];
    if (reply[0] === "busy" && !args[5] && data.get(keys[1]) === undefined) reply[2] = "1";
    return reply;
  };
  expect(explore(["any", "fresh"], 12, script).broken).toMatch(
    /fence.7t5:lock:x is gone[\s\S]*got what was there before$/,
  );
});
