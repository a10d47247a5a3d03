import { readArguments } from "../../src/protocol/signatures.ts";
import { isFlight } from "../../src/protocol/token.ts";
import type { Keyspace } from "./keyspace.ts";
import { acquire, type ScriptPort } from "./lock-scripts.ts";
import { readRecord } from "./record.ts";

interface Result {
  fence: string;
  kind: string;
  text: string;
}

function resultIn(value = ""): Partial<Result> {
  const [header = "", fence, kind] = /^([1-9]\d*) ([=!])/.exec(value) ?? [];
  return { fence, kind, text: kind === "=" ? value.slice(header.length) : "" };
}

function lastFence(data: Keyspace, record: string): string {
  return String(Number(readRecord(data.get(record)).lastFence) || data.time());
}

export const flightAcquire: ScriptPort = (data, keys, args) => {
  const [lock, record, result = ""] = keys;
  const { token, failuresAfter, after: resultsAfter } = readArguments("flight-acquire", args);

  const { fence, kind, text } = resultIn(data.get(result));
  const isNewer = (after: string) => after !== "" && Number(fence) > Number(after);
  if (kind === "=" && isNewer(resultsAfter)) return ["kept", -1, fence, `=${text}`];
  if (kind === "!" && isNewer(failuresAfter)) return ["failed", -1, fence, "="];

  const response = acquire(data, [lock, record], args) as unknown[];
  if (response[0] === "granted") {
    if (kind === "!") data.delete(result);
    return response;
  }

  // Tell the waiter which fencing token a new result will exceed, and whether it will be notified.
  if (resultsAfter === "") response[2] = lastFence(data, record);
  else if (kind) response[2] = fence;
  if (response[0] === "relayed" && isFlight(token) && isFlight(data.get(lock))) response[0] = "flying";
  return response;
};

export const flightQuery: ScriptPort = (data, [, record, result = ""], [wantsLast]) => {
  if (wantsLast === "1") return ["free", -1, lastFence(data, record), "="];
  const { fence, kind, text } = resultIn(data.get(result));
  if (!kind) return ["free", -1, "", "="];
  return [kind === "=" ? "kept" : "failed", -1, fence, `=${text}`];
};

export const flightStore: ScriptPort = (data, [lock, , result = ""], [token, resultTtl, value = ""]) => {
  const storedFence = Number.parseInt(data.get(result) ?? "", 10) || 0;
  const fence = Number.parseInt(value, 10);
  if (storedFence === fence) return ["held", -1, "", "="];
  if (storedFence > fence || data.get(lock) !== token) return ["gone", -1, "", "="];

  data.set(result, value, Number(resultTtl));
  return ["held", -1, "", "="];
};
