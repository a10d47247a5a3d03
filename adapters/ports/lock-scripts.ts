import {
  FLIGHT_ENDED,
  FLIGHT_STORED,
  FULL_RECORD_LENGTH,
  MAX_ENTRY_SCORE,
  OLDER_ITEMS_LENGTH,
  RECORD_ITEM_LENGTH,
} from "../../src/protocol/formats.ts";
import { channelOf } from "../../src/protocol/keys.ts";
import { ID, ID_LENGTH, idOf, isFlight, ownerOf } from "../../src/protocol/token.ts";
import { readSorted, type Store } from "./store.ts";

/**
 * The JavaScript port of a Lua script. `keys` are the lock key, the record key and any other keys that the script uses.
 */
export type ScriptPort = (
  data: Store,
  keys: [lock: string, record: string, more?: string, fourth?: string, fifth?: string],
  args: string[],
) => unknown;

/** Splits a record into the last fencing token, the entry for the last grant, and the other entries. */
const RECORD = new RegExp(`^(\\d*)(\\+${ID})?(.*)$`, "s");

/** Returns the record's last fencing token if the last grant went to this token, and otherwise an empty string. */
export function fenceOf(record: string | undefined, token: string): string {
  const [, fence = "", granted] = RECORD.exec(record ?? "") ?? [];
  return granted === `+${idOf(token)}` ? fence : "";
}

export function reply(outcome: string, left = -1, fence = "", value = ""): unknown[] {
  return [outcome, left, fence, `=${ownerOf(value) ?? ""}`];
}

/**
 * Records a grant and returns its fencing token, which is larger than the last one and at least the server's time in
 * microseconds.
 */
export function mint(data: Store, record: string, last: string, entries: string, id: string, life: string): string {
  const now = data.time();
  const fence = Math.max((Number.parseInt(last, 10) || 0) + 1, now);
  if (fence > Number.MAX_SAFE_INTEGER) throw new Error("ERR the last fence of this name is too large");
  const others = entries.replaceAll("+", ".").slice(0, OLDER_ITEMS_LENGTH);
  data.set(record, `${fence}+${id}${others}`, Math.ceil((fence - now) / 1000) + Number(life));
  return String(fence);
}

/** Grants the lock to a token that already holds it or may acquire it. `value` is the current value of the lock key. */
export function grant(
  data: Store,
  [lock, record]: Parameters<ScriptPort>[1],
  value: string | undefined,
  [token = "", ttl, recordTtl = ""]: string[],
): unknown[] {
  const left = value === token ? data.pttl(lock) : Number(ttl);
  let fence = "";
  if (recordTtl !== "") {
    const was = data.get(record) ?? "";
    const at = was.indexOf(idOf(token));
    if (at >= 0 && !(value !== undefined && was[at - 1] === "+")) return reply("spent");
    fence =
      at < 0 ? mint(data, record, was, was.replace(/^\d*/, ""), idOf(token), recordTtl) : (/^\d+/.exec(was)?.[0] ?? "");
  }
  if (value !== token) data.set(lock, token, left);
  return reply("granted", left, fence);
}

/** `SET key value NX PX px`. */
export const set: ScriptPort = (store, [key], [value = "", px]) => {
  if (store.get(key) !== undefined) return null;
  store.set(key, value, Number(px));
  return "OK";
};

export const acquire: ScriptPort = (data, keys, args) => {
  const [lock] = keys;
  const [token, , , wantsTimeLeft] = args;
  const value = data.get(lock);
  if (value === undefined || value === token || value === `?${token}`) return grant(data, keys, value, args);
  const outcome = /^[.?]?t[\w-]+:/.test(value) ? "relayed" : "busy";
  return reply(outcome, wantsTimeLeft === "1" ? data.pttl(lock) : -1, "", value);
};

export const extend: ScriptPort = (data, [lock, record], [token = "", ttl]) => {
  const value = data.get(lock)?.replace(`?${token}`, token);
  if (value === token) {
    if (ttl) data.prolong(lock, Number(ttl));
    if (data.get(lock) !== token) data.set(lock, token, data.pttl(lock));
    return reply("held", ttl ? Number(ttl) : data.pttl(lock));
  }
  if (data.get(record)?.includes(`!${idOf(token)}`)) return reply("forced", -1, "", value);
  return reply(value !== undefined && value !== `.${token}` ? "busy" : "gone", -1, "", value);
};

export const join: ScriptPort = (data, [lock, record], [token, ttl, life, fence]) => {
  if (data.get(lock) !== token) return reply("gone");
  data.prolong(lock, Number(ttl));
  const [, last, entries] = /^(\d*)([\s\S]*)$/.exec(data.get(record) ?? "") ?? [];
  if (Number(last) < Number(fence)) data.set(record, `${fence}${entries}`, Math.max(data.pttl(record), Number(life)));
  return reply("held", Number(ttl));
};

export const release: ScriptPort = (data, [lock, record], [token = "", rest, life]) => {
  const value = data.get(lock);
  if (value === token || value === `?${token}`) {
    if (rest === "0") data.delete(lock);
    else data.set(lock, `.${token}`, Number(rest));
    return reply("freed");
  }
  if (value === `.${token}`) return reply("freed");
  const was = data.get(record) ?? "";
  const at = was.indexOf(idOf(token));
  if (at >= 0 && was[at - 1] === "!") return reply("forced");
  if (at >= 0 || !life) return reply("gone");
  const [, fence, granted, entries = ""] = RECORD.exec(was) ?? [];
  const text = `${fence || "0"}${granted ?? ""}.${idOf(token)}${entries.slice(0, OLDER_ITEMS_LENGTH - RECORD_ITEM_LENGTH)}`;
  data.set(record, text, Math.max(data.pttl(record), Number(life)));
  return reply((granted ?? "").length + entries.length < FULL_RECORD_LENGTH ? "unrecorded" : "gone");
};

/** Wraps a release so that it first stores a single-flight result. Throws if the store rejects the result. */
export function storingResult(port: ScriptPort): ScriptPort {
  return (data, keys, args) => {
    const [value = "", ttl] = [args.at(-1), args.at(-2)];
    if (data.get(keys[0]) === args[0]) data.set(keys.at(-1) as string, value, Number(ttl));
    return port(data, keys, args);
  };
}

/** Mirrors `notify_flight`. `held` is the value that the lock key had before the script changed it. */
export function notifyFlight(
  data: Store,
  keys: Parameters<ScriptPort>[1],
  args: string[],
  held = "",
  successor = "",
): void {
  const stored = keys[3] !== undefined && /^\d+ [=!]/.test(args.at(-1) ?? "");
  if (isFlight(held) && (stored || !isFlight(successor))) {
    data.publish(channelOf(keys[0]), stored ? FLIGHT_STORED : FLIGHT_ENDED);
  }
}

export const force: ScriptPort = (data, [lock, record], [token = "", ttl, life = "", expected]) => {
  const value = data.get(lock);
  const was = data.get(record) ?? "";
  if (value === token) return reply("granted", data.pttl(lock), /^\d+/.exec(was)?.[0]);
  if (value === undefined || value !== expected) return reply(value === undefined ? "gone" : "busy", -1, "", value);
  let entries = was.replace(/^\d*/, "");
  const [, old] = /^[.?]?(t[\w-]+)/.exec(value) ?? [];
  if (old?.length === ID_LENGTH) {
    const at = entries.indexOf(old);
    if (at >= 0) entries = entries.slice(0, at - 1) + entries.slice(at + ID_LENGTH);
    entries = (value[0] === "." ? "." : "!") + old + entries;
  }
  const fence = mint(data, record, was, entries, idOf(token), life);
  notifyFlight(data, [lock, record], [], value);
  data.set(lock, token, Number(ttl));
  return reply("granted", Number(ttl), fence);
};

const found: ScriptPort = (data, [lock, record], [whole]) => {
  const value = data.get(lock);
  if (value === undefined) return reply("free");
  const left = data.pttl(lock);
  if (whole === "1") return ["held", left, "", `=${value}`];
  if (value[0] === ".") return reply("kept", left);
  const [, shared] = /^t(\d+):$/.exec(value) ?? [];
  if (shared) return reply("shared", left, shared);
  return reply("held", left, fenceOf(data.get(record), value.replace(/^\?/, "")), value);
};

export const query: ScriptPort = (data, keys, args) => {
  const answer = found(data, keys, args) as unknown[];
  return keys[2] ? [...answer, readSorted(data, keys[2]).countUpTo(MAX_ENTRY_SCORE)] : answer;
};

/** The library only sends patterns that consist of an escaped prefix and `*`. */
export const prefixOf = (pattern = ""): string => pattern.slice(0, -1).replace(/\\(.)/gs, "$1");

export const scan: ScriptPort = (data, _keys, [, pattern]) => {
  const prefix = prefixOf(pattern);
  const found = data.keys().filter((key) => key.startsWith(prefix));
  return ["=0", ...found.map((key) => `=${key}`)];
};
