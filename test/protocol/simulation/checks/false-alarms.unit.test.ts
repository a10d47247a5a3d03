/** Correct histories that are too rare for the chosen seeds, each with a wrong one that the check must still reject. */
import { describe, expect, test, vi } from "vitest";
import { EXTEND, JOIN } from "../../../../src/protocol/lock-scripts.ts";
import type { Client } from "../application/client.ts";
import { operate } from "../application/operate.ts";
import type { Plan } from "../planner/plan.ts";
import { recordOf } from "../world/command.ts";
import type { Execution } from "../world/network.ts";
import { World } from "../world/world.ts";
import { checkFences } from "./fences.ts";

const clock = { start: 0, offset: 0, rate: 1, late: 200, frozen: false };

const PLAN: Plan = {
  seed: 1,
  regime: "kept",
  names: ["a"],
  trip: 1,
  servers: [{ offset: 0, rate: 1 }],
  clients: [{ id: 0, wire: "plain", clock, commandTimeout: 30, retry: { min: 50, max: 50 }, programs: [] }],
  messages: [],
  mishaps: [],
};

const violatedIn = ({ witness }: World): number[] => witness.violations.map(({ invariant }) => invariant);

describe("invariant 3, after a grant with fencing token 7", () => {
  test.for([
    { joined: 5, replayed: 7, violated: [] },
    { joined: 5, replayed: 5, violated: [3] },
    { joined: 9, replayed: 9, violated: [] },
    { joined: 9, replayed: 7, violated: [3] },
  ])("a join with $joined and a replay with $replayed violate $violated", ({ joined, replayed, violated }) => {
    const world = new World(PLAN, false);
    const token = `t${"a".repeat(22)} c0-0`;
    const facts = world.witness.factsOf(token, world.clients[0] as Client, "lock:a");

    function execution(kind: string, reply: unknown[]): Execution {
      const message = { kind, token, lock: "lock:a", more: ["", "", `${joined}`] };
      const server = { losses: 0, peek: () => ({ value: `${Math.max(7, joined)}` }) };
      return { message, server, reply } as unknown as Execution;
    }

    checkFences(world.witness, execution("acquire", ["granted", 1000, "7"]), facts, true);
    checkFences(world.witness, execution("join", ["held", 1000]), facts, false);
    checkFences(world.witness, execution("acquire", ["granted", 1000, `${replayed}`]), facts, false);

    expect(violatedIn(world)).toEqual(violated);
  });
});

describe("invariant 11, if timers are late and five servers do not respond", () => {
  test.for([
    { commandTimeout: 30, violated: [] },
    { commandTimeout: 1000, violated: [11] },
  ])("a list that waits $commandTimeout ms for each violates $violated", async ({ commandTimeout, violated }) => {
    const servers = Array(5).fill(PLAN.servers[0]);
    const world = new World({ ...PLAN, servers, quorum: { quorum: null, timeout: 60, maxTtl: 30_000 } }, false);
    const client = world.clients[0] as Client;
    Object.assign(client, { cutUntil: Infinity, locks: client.locks.withOptions({ commandTimeout, ttl: "30s" }) });

    // Each timer is late by a random amount, so only some of these calls come close to the limit.
    const calls = Array.from({ length: 100 }, () => operate(world, client, { do: "list", after: 0, name: "a" }));
    await world.timeline.run(60_000);
    await Promise.all(calls);

    expect([...new Set(violatedIn(world))]).toEqual(violated);
  });
});

describe("invariant 17, if a join is sent again after a renewal", () => {
  test.for([
    { sender: "adapter", countsFrom: 0 },
    { sender: "core", countsFrom: 70 },
  ])("by the $sender, the lease counts from $countsFrom ms", async ({ sender, countsFrom }) => {
    const { clients, network, timeline, witness } = new World(PLAN, false);
    const client = clients[0] as Client;
    const args = [`t${"a".repeat(22)} c0-0`, "500", "3660500", "7"];
    const ask = (script: string) => witness.requests.asked(client, 0, args, "lock:a", script);
    const sent = vi.spyOn(witness, "sent");

    ask(JOIN);
    timeline.after(60, () => ask(EXTEND));
    timeline.after(70, () => {
      if (sender === "core") ask(JOIN);
      void network.send(client, 0, ["EVAL", JOIN, "2", "lock:a", recordOf("lock:a"), ...args]);
    });
    await timeline.run(1000);

    expect(sent.mock.calls).toMatchObject([[{ askedAt: countsFrom }]]);
  });
});
