// The second argument of `forceRelease`. A mistake in it must never free just anyone's lock.
import { LockOptionsError } from "../../api/errors.ts";
import type { HolderCondition, LockHolder } from "../../api/locks.ts";
import { readObject, rejectOption } from "../validation.ts";

const HOLDER_FIELDS: readonly (keyof LockHolder)[] = ["id", "owner", "fence", "remaining", "since", "mode", "weight"];

/** Whether `map` or `forEach` made the call, so that its second argument is an index or a key. */
function isIterationCallback(name: unknown, key: unknown, collection: unknown): boolean {
  if (typeof collection !== "object" || collection === null) return false;
  if (typeof key !== "object") return Symbol.iterator in collection;

  // The key of a Map may look like a condition.
  const map = collection as Partial<Map<unknown, unknown>>;
  return typeof map.get === "function" && map.get(key) === name;
}

const isText = (value: unknown): boolean => typeof value === "string" && value !== "";

/** Returns the condition in the arguments that follow the name, if there is one. */
export function readCondition(name: unknown, rest: readonly unknown[]): HolderCondition | undefined {
  const [given, collection] = rest;
  if (rest.length === 0 || isIterationCallback(name, given, collection)) return undefined;
  if (given === undefined) rejectOption("holder", given, "an object (to free any holder, leave it out)");

  const { id, owner, fence, mode } = readObject(given, "holder", HOLDER_FIELDS) as Partial<LockHolder>;
  if (id !== undefined && !isText(id)) rejectOption("holder.id", id, 'the "id" of a holder from query()');
  if (fence !== undefined && !Number.isSafeInteger(fence)) rejectOption("holder.fence", fence, "an integer");
  if (mode !== undefined && id === undefined) {
    throw new LockOptionsError('This "holder" has a permit, but no "id". Pass the whole holder from a new query().');
  }

  const identifiesHolder = id !== undefined || fence !== undefined || isText(owner);
  if (identifiesHolder) return { id, owner, fence };

  // A lock that is held for very long outlasts the record of its fencing token.
  throw new LockOptionsError(
    'This "holder" has no "id", "owner" or "fence" to tell it from a later one. To free any holder, leave it out.',
  );
}
