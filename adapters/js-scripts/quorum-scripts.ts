import { FORCED_OUT, LAST_GRANT, RELEASED, SPENT } from "../../src/protocol/formats.ts";
import { acquire, extend, release } from "./lock-scripts.ts";
import { type Port, reply } from "./port.ts";
import { readRecord } from "./record.ts";

export const quorumAcquire: Port<"quorum-acquire"> = (data, keys, args) => {
  const [outcome, left, fence, text] = acquire(data, keys, args);
  if (outcome === "granted" || outcome === "spent") return [outcome, left, fence, text];
  return ["busy", left, "", `=${data.get(keys[0])}`];
};

export const quorumExtend: Port<"quorum-extend"> = (data, keys, args) => {
  const response = extend(data, keys, args);
  if (response[0] === "gone") response[2] = String(data.time());
  return response;
};

export const quorumRepair: Port<"quorum-repair"> = (data, [lock, recordKey], args) => {
  const { token, ttl, recordTtl, fence: agreed, deadline } = args;
  const record = readRecord(recordTtl ? data.get(recordKey) : "");
  const mark = record.markOf(token);
  const now = data.time();

  // Restore the lock.
  const hasEnded = mark === RELEASED || mark === FORCED_OUT;
  if (data.get(lock) === undefined && ttl && !hasEnded && now <= Number(deadline)) data.set(lock, token, Number(ttl));
  if (data.get(lock) !== token) return reply("gone");
  if (!recordTtl) return reply("held", data.pttl(lock));

  // Make this token the last grant, with at least the agreed fencing token.
  const recorded = Number(record.lastFence);
  const fence = Math.max(Number(agreed), recorded);
  if (mark !== LAST_GRANT || recorded < fence) {
    const ahead = Math.max(0, Math.ceil((fence - now) / 1000));
    data.set(recordKey, record.without(token).withGrant(token, fence).text, ahead + Number(recordTtl));
  }
  return reply("held", data.pttl(lock), String(fence));
};

export const quorumRelease: Port<"quorum-release"> = (data, keys, args) => {
  const [, recordKey] = keys;
  const { token, recordTtl } = args;
  const response = release(data, keys, args);
  if (!recordTtl) return response;

  const record = readRecord(data.get(recordKey));
  const mark = record.markOf(token);
  if (mark === LAST_GRANT || mark === SPENT) {
    data.set(recordKey, record.withMark(token, RELEASED).text, data.pttl(recordKey));
  }
  return response;
};

export const quorumQuery: Port<"quorum-query"> = (data, [lock, recordKey]) => {
  const value = data.get(lock);
  if (value === undefined) return reply("free");
  const fence = readRecord(data.get(recordKey)).fenceOf(value);
  return ["held", data.pttl(lock), fence, `=${value}`];
};
