import { isLockError } from "../../../../src/index.ts";
import type { World } from "../world/world.ts";
import type { Client } from "./client.ts";

/** The ms by which timers and a call's last command may exceed its time limit, in addition to timer lateness. */
const SLACK = 15;

/** A library call that is in progress. */
export interface Call {
  client: Client;
  what: string;
}

/** Runs a call and checks that it settles within `limit` ms, not counting the time that the client was paused. */
export async function call<T>(
  world: World,
  client: Client,
  what: string,
  limit: number,
  work: () => Promise<T>,
): Promise<T> {
  const open = { client, what };
  const began = client.clock.running();
  world.calls.add(open);
  world.history.add(() => `c${client.id} calls ${what}`);
  try {
    return await work();
  } finally {
    world.calls.delete(open);
    const took = client.clock.running() - began;
    world.history.add(() => `c${client.id} finishes ${what}`);
    // Lateness can add up: one late timer ends a sleep, and another times out the command that follows.
    const allowed = limit * 1.001 + SLACK + 3 * client.clock.lateness;
    if (took > allowed)
      world.witness.fail("timeLimits", `${what} took ${took.toFixed(1)} ms, its limit is ${limit.toFixed(1)}`);
  }
}

/** Returns the error's code if it is in `allowed`, or "known" if it is `known`. Anything else violates `accurateOutcome`. */
export function codeOf(world: World, what: string, thrown: unknown, allowed: string, known?: unknown): string {
  if (known !== undefined && thrown === known) return "known";
  const code = isLockError(thrown) ? thrown.code : undefined;
  if (code && allowed.split(" ").includes(code)) return code;
  world.witness.fail("accurateOutcome", `${what} ended with ${(thrown as Error)?.stack ?? thrown}`);
  return "";
}
