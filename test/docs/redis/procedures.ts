/** Reads the procedures for replicas from the manual. Each is recognized by what its steps do, in whichever order. */
import { proceduresOf } from "../../support/docs/prose.ts";

export const PAGE = "docs/operate/redis.md";

export type Action = "promote" | "forget" | "recount" | "disconnect" | Verb;
type Verb = "raise" | "lower" | "start" | "stop" | "restart" | "wait" | "fail over";

const COMMANDS: [Action, string][] = [
  ["promote", "`SENTINEL FAILOVER"],
  ["forget", "`SENTINEL RESET"],
  ["recount", "`DEL "],
  ["disconnect", "`CLIENT KILL"],
];

const VERBS: Record<Verb, RegExp> = {
  raise: /^(raise|increase)$/,
  lower: /^(lower|decrease|reduce)$/,
  start: /^(start|launch)$/,
  stop: /^(shut|stop)$/,
  restart: /^restart$/,
  wait: /^(wait|check)$/,
  "fail over": /^fail(over)?$/,
};

export type Procedure = "fail over" | "restart" | "add" | "replace" | "remove";

const ACTIONS: Record<Procedure, Action[]> = {
  "fail over": ["promote"],
  restart: ["restart", "fail over"],
  add: ["raise", "start"],
  replace: ["stop", "start", "forget"],
  remove: ["stop", "lower", "forget"],
};

/** What a step does, according to its command, or else its first known verb. */
export function actionOf(step: string): Action | undefined {
  const [action] = COMMANDS.find(([, command]) => step.includes(command)) ?? [];
  if (action) return action;

  const words = step.toLowerCase().split(/\W+/);
  const verbs = Object.keys(VERBS) as Verb[];
  return words.flatMap((word) => verbs.filter((verb) => VERBS[verb].test(word)))[0];
}

/** Returns a procedure's steps in the page's order. */
export function stepsOf(procedure: Procedure): string[] {
  const actions = ACTIONS[procedure];
  const steps = proceduresOf(PAGE).find((list) => actions.every((action) => list.map(actionOf).includes(action)));
  if (!steps) throw new Error(`${PAGE} has no numbered list with the steps: ${actions.join(", ")}`);
  return steps;
}
