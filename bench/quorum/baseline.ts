import { randomBytes } from "node:crypto";
import type { Redis } from "ioredis";
import { whenFulfilled } from "../support/statistics.ts";
import { type QuorumContender, TTL } from "./contenders.ts";
import { BASELINE, BASELINE_AGAIN } from "./names.ts";

const KEY = "lock:raw";

const newToken = () => `t${randomBytes(17).toString("base64url").slice(0, 22)}`;

/** Sends a command to every server and waits for a majority of replies. */
type Broadcast = (send: (client: Redis) => Promise<unknown>) => Promise<unknown>;

/** The baseline: the bare commands, awaited until a majority has replied. */
function baseline(name: string): QuorumContender {
  return {
    name,
    async open(group, hanging) {
      const { clients, settle } = await group.ioredis(hanging);
      const majority = Math.floor(clients.length / 2) + 1;
      const broadcast: Broadcast = (send) => whenFulfilled(clients.map(send), majority);
      return {
        settle,
        async acquire() {
          const token = newToken();
          await broadcast((client) => client.set(KEY, token, "PX", TTL, "NX"));
          return () => broadcast((client) => client.del(KEY));
        },
      };
    },
  };
}

export const BASELINES: readonly QuorumContender[] = [baseline(BASELINE), baseline(BASELINE_AGAIN)];
