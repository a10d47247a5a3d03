import { OLDER_ITEMS_LENGTH } from "../../src/protocol/formats.ts";
import { idOf } from "../../src/protocol/token.ts";
import { extend, fenceOf, release, reply, type ScriptPort } from "./lock-scripts.ts";

export const quorumExtend: ScriptPort = (data, keys, args) => {
  const answer = extend(data, keys, args) as unknown[];
  if (answer[0] === "gone") answer[2] = String(data.time());
  return answer;
};

export const quorumRepair: ScriptPort = (data, [lock, record], [token = "", ttl, life = "", agreed, last]) => {
  const id = idOf(token);
  const was = data.get(record) ?? "";
  const [, counter = "", entries = ""] = /^(\d*)([\s\S]*)$/.exec(life ? was : "") ?? [];
  const at = entries.indexOf(id);
  const mark = at < 0 ? "" : entries[at - 1];
  const now = data.time();
  if (data.get(lock) === undefined && ttl && mark !== "," && mark !== "!" && now <= Number(last)) {
    data.set(lock, token, Number(ttl));
  }
  if (data.get(lock) !== token) return reply("gone");
  if (!life) return reply("held", data.pttl(lock));
  const fence = Math.max(Number(agreed), Number(counter) || 0);
  if (mark !== "+" || Number(counter) < fence) {
    const others = at < 0 ? entries : entries.slice(0, at - 1) + entries.slice(at + id.length);
    const text = `${fence}+${id}${others.replaceAll("+", ".").slice(0, OLDER_ITEMS_LENGTH)}`;
    data.set(record, text, Math.max(0, Math.ceil((fence - now) / 1000)) + Number(life));
  }
  return reply("held", data.pttl(lock), String(fence));
};

export const quorumRelease: ScriptPort = (data, keys, args) => {
  const answer = release(data, keys, args) as unknown[];
  const [, record] = keys;
  const was = data.get(record) ?? "";
  const id = idOf(args[0] ?? "");
  const at = was.indexOf(id) - 1;
  if (args[2] && at >= 0 && "+.".includes(was[at] as string)) {
    data.set(record, `${was.slice(0, at)},${id}${was.slice(at + 1 + id.length)}`, data.pttl(record));
  }
  return answer;
};

export const quorumQuery: ScriptPort = (data, [lock, record]) => {
  const value = data.get(lock);
  if (value === undefined) return reply("free");
  const fence = fenceOf(data.get(record), value);
  return ["held", data.pttl(lock), fence, `=${value}`];
};
