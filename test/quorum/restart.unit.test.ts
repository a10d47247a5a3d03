import { describe, expect, test } from "vitest";
import type { LockBackendError } from "../../src/index.ts";
import { rejection } from "../support/outcome.ts";
import { holdersOf, type Member, type VirtualQuorum, virtualQuorum } from "../support/virtual/quorum.ts";

const [A, B] = ["a", "b"].map((letter) => letter.repeat(40)) as [string, string];

/** Makes every server report its uptime, starting at one hour. */
function talkative(all: VirtualQuorum): VirtualQuorum {
  for (const member of all.members) starts(all, member, A, 3600);
  return all;
}

function starts({ clock }: VirtualQuorum, member: Member | undefined, id: string, uptime = 0): void {
  const began = clock.monotonic() - uptime * 1000;
  if (member) member.run = () => [id, Math.floor((clock.monotonic() - began) / 1000)];
}

describe("a server that restarted empty", () => {
  test.each([
    ["the call's TTL", {}, 10_000],
    ["maxTtl if that is set", { maxTtl: "1m" }, 60_000],
  ])("gets a vote after %s, plus one second because the uptime may be overstated", async (_, over, after) => {
    const all = talkative(virtualQuorum({ ttl: "10s", over }));
    for (const member of all.members.slice(0, 2)) starts(all, member, B);
    const error = (await rejection(all.locks.tryAcquire("x"))) as LockBackendError;
    const message = "it started 0 s ago and may have lost a lock";
    expect(error.errors).toMatchObject([0, 1].map((position) => ({ position, message })));
    expect(error.message).toMatch(new RegExp(`running for "maxTtl" \\(${after} ms\\)\\.$`));
    expect(holdersOf(all)).toEqual(["", "", ""]);
    await all.clock.advance(after + 999);
    expect(await rejection(all.locks.tryAcquire("x"))).toMatchObject({ code: "BACKEND" });
    await all.clock.advance(1);
    expect(await all.locks.tryAcquire("x")).not.toBe(null);
  });

  test("gets no vote for the whole minHold of a call, although the call's ttl is shorter", async () => {
    const all = talkative(virtualQuorum({ ttl: "10s", minHold: "1h" }));
    for (const member of all.members.slice(0, 2)) starts(all, member, B);

    await all.clock.advance("1h");
    expect(await rejection(all.locks.tryAcquire("x"))).toMatchObject({ code: "BACKEND" });

    await all.clock.advance("1s");
    expect(await all.locks.tryAcquire("x")).not.toBe(null);
  });

  test("is detected by a client that saw its previous run ID, even if its clock was set forward", async () => {
    const all = talkative(virtualQuorum({ ttl: "10s" }));
    await all.locks.request("x", () => {});
    await all.clock.advance(1000);
    for (const member of all.members.slice(0, 2)) starts(all, member, B, 7200);
    expect(await rejection(all.locks.tryAcquire("x"))).toMatchObject({ code: "BACKEND" });
    // The client saw the previous run one second before the restart, so the wait counts from then.
    await all.clock.advance(9000);
    expect(await all.locks.tryAcquire("x")).not.toBe(null);
  });
});

test("different run IDs from the nodes of a cluster are not mistaken for a restart", async () => {
  const all = talkative(virtualQuorum());
  let calls = 0;
  for (const [index, member] of all.members.entries()) {
    member.run = () => [++calls % 2 ? A : B, 3600];
    const wire = all.wires[index];
    if (wire) wire.nodes = () => [member, member];
  }
  for (let round = 0; round < 4; round++) await all.locks.request("x", () => {});
});
