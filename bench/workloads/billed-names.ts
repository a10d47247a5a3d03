// What Upstash bills for a multi-key lock, which includes the later names that it withdraws when one is busy.
import { randomUUID } from "node:crypto";
import type * as upstashAdapter from "../../adapters/upstash.ts";
import type * as holdfast from "../../src/index.ts";
import { built } from "../support/built.ts";
import { median } from "../support/statistics.ts";
import { type RunContext, type Section, scaledRounds } from "../support/suite.ts";
import { number } from "../support/table.ts";
import type { RemoteRest } from "./remote-rest.ts";

interface Scenario {
  label: string;
  /** How many names a rival holds, counted from the first. */
  heldNames: number;
  /** Whether the rival releases each name once the call waits for it. */
  rivalReleases: boolean;
}

const NAMES = 24;

const SCENARIOS: readonly Scenario[] = [
  { label: "holdfast, all free", heldNames: 0, rivalReleases: false },
  { label: "holdfast, each busy in turn", heldNames: NAMES, rivalReleases: true },
  { label: "holdfast, timing out on the first", heldNames: 1, rivalReleases: false },
];

async function countCall({ server, address }: RemoteRest, scenario: Scenario, { quick }: RunContext): Promise<number> {
  const { createLocks, isLockError } = await built<typeof holdfast>("index");
  const { upstash } = await built<typeof upstashAdapter>("upstash");
  const prefix = `${randomUUID()}:`;
  const names = Array.from({ length: NAMES }, (_, index) => String(index).padStart(2, "0"));

  // Without a fencing token, each of the rival's releases is one billed command.
  const rival = createLocks(upstash({ url: server.url, token: server.token }), { prefix, fence: false, ttl: "10m" });
  const held = await Promise.all(names.slice(0, scenario.heldNames).map((name) => rival.acquire(name)));
  const releases: Promise<unknown>[] = [];
  function onEvent({ type, name }: holdfast.LockEvent): void {
    if (type !== "waiting" || !scenario.rivalReleases) return;
    releases.push((held[names.indexOf(name)] as holdfast.Lease).release());
  }

  const locks = createLocks(upstash({ url: address.url, token: address.token }), { prefix, onEvent });
  const { billed } = await server.countBilled(async () => {
    await locks
      .request(names, { wait: quick ? "1s" : "10s" }, () => {})
      .catch((error) => {
        if (!isLockError(error, "TIMEOUT")) throw error;
      });
    await Promise.all([locks.close(), ...releases]);
  });
  await Promise.all(held.map((lease) => lease.release()));
  await rival.close();
  return billed - releases.length;
}

export async function measureBilledNames(context: RunContext, remote: RemoteRest): Promise<Section> {
  const title = `Billed commands for ${NAMES} names`;
  const rounds = scaledRounds(context, 3);
  context.progress(title);

  const rows: string[][] = [];
  for (const scenario of SCENARIOS) {
    const counts: number[] = [];
    for (let round = 0; round < rounds; round++) counts.push(await countCall(remote, scenario, context));
    rows.push([scenario.label, number(median(counts))]);
  }
  return {
    title,
    notes: [`Medians of ${rounds} calls. A busy name is released as soon as the call waits for it.`],
    failures: [],
    head: ["contender", "commands"],
    rows,
  };
}
