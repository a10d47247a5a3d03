// The copies of a release in the adapters that need no server, and behind our wrappers.
import { expect, test, vi } from "vitest";
import { durableObject } from "../../../adapters/durable-object.ts";
import { memory } from "../../../adapters/memory.ts";
import { createTap, executeTwice, loseRequest } from "../../../src/conformance/tap.ts";
import type { Transport } from "../../../src/index.ts";
import { SCRIPTS } from "../../../src/protocol/all.ts";
import { faulty } from "../../../src/testing.ts";
import { countCopies } from "../../support/redis/copies.ts";

const release = (transport: Transport) =>
  countCopies((onCopy) => transport.eval(SCRIPTS.release, ["lock:a", "fence:a"], ["token", "0", "1000"], 5000, onCopy));

test("memory() reports one copy, also behind faulty() and a tap", async () => {
  for (const transport of [memory(), faulty(memory()), createTap(memory()).transport]) {
    expect(await release(transport)).toBe(1);
  }
});

test("a Durable Object's adapter reports its resend", async () => {
  const fetch = vi.fn(async () => Response.json(["gone"]));
  const transport = durableObject({ idFromName: () => ({}), get: () => ({ fetch }) });
  expect(await release(transport)).toBe(1);

  fetch.mockRejectedValueOnce(new Error("Network connection lost."));

  expect(await release(transport)).toBe(2);
});

test("faulty() reports no copy of a failed command, and no lost reply passes for a refusal", async () => {
  const network = faulty(memory());
  network.next("fail");
  network.next("loseReply", { error: new Error("LOADING Redis is loading the dataset in memory") });

  expect([await release(network), await release(network)]).toEqual([0, 2]);
});

test("a request that a tap intercepts never passes for the only copy", async () => {
  for (const intercept of [executeTwice, loseRequest]) {
    expect(await release(createTap(memory(), intercept).transport)).toBeGreaterThan(1);
  }
});
