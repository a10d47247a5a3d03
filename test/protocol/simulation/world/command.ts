import { nameOf, type ScriptName } from "../../../support/lua/js-scripts.ts";

/** A parsed Redis command, independent of how it was encoded. */
export interface Meaning {
  kind: ScriptName | "set" | "delete-if" | "verify" | "quorum-verify" | "quorum-raise";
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
  if (name === "DELEX")
    return { kind: "delete-if", lock: first, record: recordOf(first), token: rest[0] ?? "", more: [], keys: [first] };
  const kind = nameOf(first);
  if (!kind) throw new Error(`an unknown command: ${name}`);
  const count = Number(second);
  const keys = rest.slice(0, count);
  const [lock = "", record = "", third] = keys;
  const [token = "", ...more] = rest.slice(count);
  const receipt = keys.find((key) => key.startsWith(`${record}#`));
  return { kind: (!more[0] && WITHOUT_TTL[kind]) || kind, lock, record, token, more, keys, third, receipt };
}
