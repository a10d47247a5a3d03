import type { Transport } from "../src/index.ts";

export interface Answer {
  accepted: boolean;
  /** The largest fencing token that the resource has seen. */
  seen: number;
}

/** The protected resource. It atomically rejects a write whose fencing token is smaller than one that it has seen. */
export interface FencedResource {
  write(fence: number, value: string): Promise<Answer>;
  remove(): Promise<void>;
}

export function inMemory(): FencedResource {
  let seen = 0;
  return {
    async write(fence) {
      const accepted = fence >= seen;
      if (accepted) seen = fence;
      return { accepted, seen };
    },
    async remove() {},
  };
}

/** KEYS: the resource. ARGV: fencing token, value, TTL in ms. Returns the outcome and the largest token seen. */
const WRITE = `
local seen = string.match(redis.call('GET', KEYS[1]) or '0', '^%d+')
if tonumber(ARGV[1]) < tonumber(seen) then return { 'refused', seen } end
redis.call('SET', KEYS[1], ARGV[1] .. ' ' .. ARGV[2], 'PX', ARGV[3])
return { 'accepted', ARGV[1] }`;

/** The resource's TTL in milliseconds, in case the demo exits without removing it. */
const LIFE = 60_000;

export function inRedis(transport: Transport, key: string): FencedResource {
  return {
    async write(fence, value) {
      const reply = await transport.eval(WRITE, [key], [String(fence), value, String(LIFE)]);
      const [outcome, seen] = reply as [string, string];
      return { accepted: outcome === "accepted", seen: Number(seen) };
    },
    async remove() {
      await transport.eval("return redis.call('DEL', KEYS[1])", [key], []);
    },
  };
}
