import { companyOf } from "../checks/lock-state.ts";
import type { Mishap } from "../planner/plan.ts";
import type { Server } from "./server.ts";
import type { World } from "./world.ts";

/** Schedules a fault on the timeline. */
export function schedule(world: World, mishap: Mishap): void {
  world.timeline.after(mishap.at, () => {
    if (!befall(world, mishap)) return;
    world.witness.count(`fault: ${mishap.kind}`);
    world.history.add(() => `fault: ${mishap.kind} of ${mishap.whom}, ${mishap.ms} ms, ${mishap.by}`);
    if (!world.witness.election) world.witness.waits.changed(world.servers[0] as Server);
  });
}

/** Applies a fault. Returns false if there was nothing to apply it to. */
function befall(world: World, { kind, whom, ms, by, store = 0 }: Mishap): boolean {
  const client = world.clients.find(({ id }) => id === whom);
  const server = world.servers[whom];
  const clock = client?.clock;
  const beliefs = () => world.witness.beliefs();
  switch (kind) {
    case "pause":
    case "suspend":
    case "unseen-pause": {
      if (!client || !clock || clock.paused || clock.dead) return false;
      // Only the wall clock reveals a suspension, so it is undetectable if that clock was set back since the last
      // reply.
      if (kind === "suspend") {
        if (world.timeline.now < client.setBackUntil) return false;
        client.sleptUntil = world.timeline.now + ms + world.longest;
      }
      if (kind !== "pause") client.suspensions++;
      client.unsettle(world.timeline.now + ms);
      clock.pause(ms, kind === "pause" ? "both" : kind === "suspend" ? "wall" : "none", beliefs);
      return true;
    }
    case "crash":
      if (!client || !clock || clock.dead) return false;
      clock.dead = true;
      return true;
    case "wall-jump":
      if (!client || !clock) return false;
      if (by < 0) {
        if (world.timeline.now < client.sleptUntil) return false;
        client.setBackUntil = world.timeline.now + world.longest;
      }
      client.unsettle(world.timeline.now);
      client.jumpedAt = world.timeline.now;
      clock.jump(by);
      beliefs();
      return true;
    case "cut":
      if (!client) return false;
      client.cutUntil = world.timeline.now + ms;
      client.unsettle(client.cutUntil);
      return true;
    case "restart":
    case "restart-empty":
      if (!server) return false;
      server.restart(Math.min(ms, 200), kind === "restart-empty");
      world.channels.restarted(server);
      return true;
    case "failover":
      if (!server) return false;
      server.failOver(ms, by);
      world.channels.restarted(server);
      return true;
    case "server-jump":
      if (!server) return false;
      server.jump(by);
      return true;
    case "script-flush":
      if (!server) return false;
      server.flushScripts();
      return true;
    case "hang":
      if (!server) return false;
      server.hang(ms);
      return true;
    case "refuse":
      if (!server) return false;
      server.refuse(ms);
      return true;
    case "cut-line":
      if (!client) return false;
      client.lineCutUntil[store] = world.timeline.now + ms;
      return true;
    case "deaf":
      if (!client) return false;
      client.deafUntil = world.timeline.now + ms;
      return true;
    case "silence":
      return !!client && world.channels.silence(client);
    case "refuse-listen":
      if (!client) return false;
      client.listensAgainAt = world.timeline.now + ms;
      return true;
    case "full":
    case "slot-moves":
      if (!server) return false;
      if (kind === "full") server.fullUntil = world.timeline.now + ms;
      else server.movesUntil = world.timeline.now + ms;
      for (const each of world.clients) each.unsettle(world.timeline.now + ms);
      return true;
    case "slow-requests":
    case "slow-replies":
      if (!server) return false;
      world.network.slowDown({ kind, store: whom, until: world.timeline.now + ms, by });
      return true;
    case "refuse-receipts":
      if (!server) return false;
      server.receiptRefusal = by < 0 ? "NOPERM No permissions to access a key" : "ERR keys must be on one shard";
      return true;
    case "no-permission":
      if (client) client.lacksRights = true;
      return !!client;
    case "forge":
      return !!client && world.channels.forge(client, by < 0);
    case "forget-line": {
      const lines = server?.keys().filter((key) => key.startsWith("queue.")) ?? [];
      for (const key of lines) server?.delete(key);
      return lines.length > 0;
    }
    case "delete": {
      const key = server?.keys().find((each) => !each.startsWith("fence."));
      const entry = key === undefined ? undefined : server?.peek(key);
      if (!server || key === undefined || !entry) return false;
      const lock = key.replace(/^shared\.\w+:/, "");
      if (!key.startsWith("queue.")) world.witness.companies?.delete(lock, companyOf(server, lock));
      world.witness.evict(entry.value, "delete");
      server.delete(key);
      return true;
    }
  }
}
