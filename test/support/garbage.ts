import { setImmediate as nextTurn } from "node:timers/promises";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";

export async function collectGarbage(): Promise<void> {
  // A WeakRef keeps its target until the turn in which it was read has ended.
  await nextTurn();
  setFlagsFromString("--expose-gc");
  runInNewContext("gc")();

  // Finalizers run in a later turn.
  await nextTurn();
  await nextTurn();
}
