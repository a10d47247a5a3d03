import { NAME_BY_SOURCE } from "../../src/protocol/all.ts";
import { type AnyOutcome, readArguments, type ScriptName, SIGNATURES } from "../../src/protocol/signatures.ts";
import { USE_ONE_VERSION } from "../../src/protocol/version.ts";
import { PORTS } from "../js-scripts/all.ts";
import { setIfAbsent } from "../js-scripts/lock-scripts.ts";
import { setupError } from "../support/errors.ts";
import type { BoundScript } from "./draft.ts";
import { Priority } from "./limiter.ts";

/** One call of a script on the row of one lock. */
export interface Step {
  name: ScriptName | "set";
  keys: string[];
  args: string[];
  script: BoundScript;
  priority: Priority;
  /** The token that it acquires or releases. */
  token?: string | undefined;
  /** Whether it only reports on the lock, which also works on a standby and without write permissions. */
  isInspection?: boolean;
}

const PRIORITIES: Record<(typeof SIGNATURES)[ScriptName]["kind"], Priority> = {
  extend: Priority.renewal,
  release: Priority.release,
  acquire: Priority.request,
  force: Priority.request,
  query: Priority.request,
  list: Priority.request,
};

export function createStep(source: string, keys: string[], args: string[]): Step {
  const name = NAME_BY_SOURCE.get(source);
  if (!name) throw setupError("a database can only run holdfast's own scripts", USE_ONE_VERSION);

  const { kind } = SIGNATURES[name];
  const { token, wantsValue } = readArguments(name, args);
  const isSecondRound = name === "join" || name === "quorum-repair";
  return {
    name,
    keys,
    args,
    script: (store) => PORTS[name](store, keys as [string, string], args),
    // `join` resets the TTL of a lock that is already held.
    priority: name === "join" ? Priority.renewal : PRIORITIES[kind],
    token: (kind === "acquire" && !isSecondRound) || kind === "release" ? token : undefined,
    // A forced release is about to replace the value that it reads.
    isInspection: kind === "query" && !wantsValue && name !== "quorum-query",
  };
}

/** `SET key token NX PX ttl`. */
export function stepOfSetCommand(key: string, token: string, ttl: number): Step {
  const args = [token, `${ttl}`];
  return {
    name: "set",
    keys: [key],
    args,
    script: (store) => setIfAbsent(store, [key, ""], args),
    priority: Priority.request,
    token,
  };
}

export const isReleaseStep = ({ priority }: Step): boolean => priority === Priority.release;

/**
 * Whether this reply grants a lock, gives it a new TTL, or confirms the start of a scheduled run. `verify` is an extension
 * without a TTL.
 */
export function needsDurableWrite({ name, args }: Step, reply: unknown): boolean {
  const outcome: AnyOutcome | false = Array.isArray(reply) && reply[0];
  if (outcome === "granted") return true;
  if (outcome !== "held" || name === "set") return false;
  if (name === "flight-store") return true;

  const { kind } = SIGNATURES[name];
  return kind === "acquire" || (kind === "extend" && !!readArguments(name, args).ttl);
}
