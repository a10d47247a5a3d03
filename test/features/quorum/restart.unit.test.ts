import { describe, expect, test } from "vitest";
import type { LockBackendError } from "../../../src/index.ts";
import { rejection } from "../../support/bench.ts";
import { holdersOf, type Member, type QuorumBench, quorumBench } from "../../support/quorum-bench.ts";

const [A, B] = ["a", "b"].map((letter) => letter.repeat(40)) as [string, string];

/** Every server says for how long it has run, an hour to begin with. */
function talkative(all: QuorumBench): QuorumBench {
  for (const member of all.members) starts(all, member, A, 3600);
  return all;
}

function starts({ clock }: QuorumBench, member: Member | undefined, id: string, uptime = 0): void {
  const began = clock.monotonic() - uptime * 1000;
  if (member) member.run = () => [id, Math.floor((clock.monotonic() - began) / 1000)];
}

describe("a server that restarted empty", () => {
  test.each([
    ["the ttl of the call", {}, 10_000],
    ["maxTtl, where that is declared", { maxTtl: "1m" }, 60_000],
  ])("counts after %s, and a second that the uptime may have too much", async (_, over, after) => {
    const all = talkative(quorumBench({ ttl: "10s", over }));
    for (const member of all.members.slice(0, 2)) starts(all, member, B);
    const error = (await rejection(all.locks.tryAcquire("x"))) as LockBackendError;
    const message = "it started 0 s ago and may have lost a lock";
    expect(error.errors).toMatchObject([0, 1].map((position) => ({ position, message })));
    expect(error.message).toMatch(new RegExp(`It counts after ${after} ms, the maxTtl\\.$`));
    expect(holdersOf(all)).toEqual(["", "", ""]);
    await all.clock.advance(after + 999);
    expect(await rejection(all.locks.tryAcquire("x"))).toMatchObject({ code: "BACKEND" });
    await all.clock.advance(1);
    expect(await all.locks.tryAcquire("x")).not.toBe(null);
  });

  test("is young for a client that saw the run before, though its clock was set forward", async () => {
    const all = talkative(quorumBench({ ttl: "10s" }));
    await all.locks.request("x", () => {});
    await all.clock.advance(1000);
    for (const member of all.members.slice(0, 2)) starts(all, member, B, 7200);
    expect(await rejection(all.locks.tryAcquire("x"))).toMatchObject({ code: "BACKEND" });
    // Another run of it was seen a second before the restart, or later.
    await all.clock.advance(9000);
    expect(await all.locks.tryAcquire("x")).not.toBe(null);
  });
});

test("a cluster has a server for each part of the names, and none of them is young because of the others", async () => {
  const all = talkative(quorumBench());
  let calls = 0;
  for (const [index, member] of all.members.entries()) {
    member.run = () => [++calls % 2 ? A : B, 3600];
    const wire = all.wires[index];
    if (wire) wire.nodes = () => [member, member];
  }
  for (let round = 0; round < 4; round++) await all.locks.request("x", () => {});
});
