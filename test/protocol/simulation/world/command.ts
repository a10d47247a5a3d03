import { KEYS_PER_LOCK } from "../../../../src/protocol/list-scripts.ts";
import { ID_LENGTH } from "../../../../src/protocol/token.ts";
import { nameOf, type ScriptName } from "../../../support/lua/js-scripts.ts";

/** A parsed Redis command, independent of how it was encoded. */
export interface Meaning {
  kind: ScriptName | "set" | "get-many" | "verify" | "quorum-verify" | "quorum-raise";
  /** The lock key and the record key. Both are empty for a scan. */
  lock: string;
  record: string;
  token: string;
  /** The arguments after the token. */
  more: string[];
  keys: string[];
  /** The third key, if there is one: the wait queue or a receipt. */
  third?: string | undefined;
  /** The key of the receipt, if this is a release that leaves one. */
  receipt?: string | undefined;
}

/** What each script does when it is called without a TTL. */
const WITHOUT_TTL: Partial<Record<Meaning["kind"], Meaning["kind"]>> = {
  extend: "verify",
  "quorum-extend": "quorum-verify",
  "quorum-repair": "quorum-raise",
};
/** Extracts the owner label from a token. */
export const labelOf = (token: string): string => token.replace(/^\S* ?/, "");

export const recordOf = (lock: string): string => `fence.7t5:${lock}`;

export function meaningOf([name, first = "", second = "", ...rest]: readonly string[]): Meaning {
  if (name === "SET")
    return { kind: "set", lock: first, record: recordOf(first), token: second, more: [rest[2] ?? ""], keys: [first] };
  if (name === "MGET") {
    const keys = [first, second, ...rest].filter(Boolean);
    return { kind: "get-many", lock: first, record: recordOf(first), token: "", more: [], keys };
  }
  const kind = nameOf(first);
  if (!kind) throw new Error(`an unknown command: ${name}`);
  const count = Number(second);
  const keys = rest.slice(0, count);
  const [lock = "", record = "", third] = keys;
  const [token = "", ...more] = rest.slice(count);
  const receipt = keys.find((key) => key.startsWith(`${record}#`));
  return { kind: (!more[0] && WITHOUT_TTL[kind]) || kind, lock, record, token, more, keys, third, receipt };
}

/** Returns the token of each lock, from the arguments of LIST_ACQUIRE. */
export function listTokens([token = "", , , , , otherIds = ""]: readonly string[]): string[] {
  const ids = otherIds.split(" ").filter(Boolean);
  return [token, ...ids.map((id) => id + token.slice(ID_LENGTH))];
}

/** Splits a command into what it means for each of its locks, because the checks look at one lock at a time. */
export function splitByLock<T extends Meaning>(command: T): T[] {
  if (command.kind !== "list-acquire") return [command];

  return listTokens([command.token, ...command.more]).map((token, index) => {
    const [lock = "", record = ""] = command.keys.slice(index * KEYS_PER_LOCK);
    return { ...command, lock, record, token, more: command.more.slice(0, 2) };
  });
}
