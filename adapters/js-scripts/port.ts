// The types of the scripts' JavaScript ports. They come from the scripts' signatures.
import type { Arguments, OutcomeOf, ScriptName } from "../../src/protocol/signatures.ts";
import { ownerOf } from "../../src/protocol/token.ts";
import type { Keyspace } from "./keyspace.ts";

/** The lock key, the record key and any other keys that the script uses. */
export type PortKeys = [lock: string, record: string, ...more: string[]];

export type PortReply<Outcome extends string> = [
  outcome: Outcome,
  left: number,
  fence: string,
  text: string,
  waiters?: number,
];

export type ReplyOf<Name extends ScriptName> = PortReply<OutcomeOf<Name>>;

/** A port as it is written: it takes its arguments by name, and can only return its script's outcomes. */
export type Port<Name extends ScriptName, Returned = ReplyOf<Name>> = (
  data: Keyspace,
  keys: PortKeys,
  args: Arguments<Name>,
) => Returned;

/** A port as a backend calls it, with the list of arguments that Redis would get. */
export type ScriptPort = (data: Keyspace, keys: PortKeys, args: string[]) => unknown;

export function reply<const Outcome extends string>(
  outcome: Outcome,
  left = -1,
  fence = "",
  value = "",
): PortReply<Outcome> {
  return [outcome, left, fence, `=${ownerOf(value) ?? ""}`];
}

/** Adds the number of waiters to a response. */
export function withWaiters<Outcome extends string>(
  [outcome, left, fence, text]: PortReply<Outcome>,
  waiters: number,
): PortReply<Outcome> {
  return [outcome, left, fence, text, waiters];
}
