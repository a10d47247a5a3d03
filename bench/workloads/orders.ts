// Orders for seats, as in a ticket shop: each has its own client, and locks several adjacent seats.
import { setTimeout as sleep } from "node:timers/promises";
import { contenders, includedIn } from "../contenders/all.ts";
import type { Contender, LockClient } from "../contenders/contender.ts";
import { PLAIN, REQUEST } from "../contenders/holdfast.ts";
import { TUNED_REDLOCK } from "../contenders/peers.ts";
import { type Acquisition, assertExclusive, contentionStats, machineTime } from "../contention/acquisitions.ts";
import { defined, failuresOf, interleave, type Metrics, seededRandom, series } from "../support/interleave.ts";
import { startLatencyProxies } from "../support/latency-proxies.ts";
import { median } from "../support/statistics.ts";
import { type RunContext, type Section, scaledRounds } from "../support/suite.ts";
import { number } from "../support/table.ts";
import { type RemoteRest, ROUND_TRIP } from "./remote-rest.ts";

/** Orders that start together. */
export interface Burst {
  title: string;
  orders: number;
  fewestSeats: number;
  mostSeats: number;
}

const SEATS_IN_HALL = 400;
/** In milliseconds. */
const HOLD = 40;

const COLUMNS = {
  elapsed: "total ms",
  medianWait: "median wait, ms",
  longestWait: "longest wait, ms",
  executed: "executed commands per order",
  requests: "HTTP requests per order",
};

function chooseSeats({ fewestSeats, mostSeats }: Burst, random: () => number): string[] {
  const length = fewestSeats + Math.floor(random() * (mostSeats - fewestSeats + 1));
  const first = Math.floor(random() * (SEATS_IN_HALL - length + 1));
  return Array.from({ length }, (_, index) => `seat:${String(first + index).padStart(3, "0")}`);
}

async function placeOrder(client: LockClient, seats: string[]): Promise<Acquisition & { seats: string[] }> {
  if (!client.acquireAll) throw new Error("this library has no multi-key lock");

  const requestedAt = machineTime();
  const release = await client.acquireAll(seats);
  const acquiredAt = machineTime();
  await sleep(HOLD);
  const finishedAt = machineTime();
  await release();
  return { seats, requestedAt, acquiredAt, finishedAt };
}

async function placeOrders(name: string, clients: LockClient[], nextSeats: () => string[]): Promise<Metrics> {
  const startedAt = machineTime();
  const orders = await Promise.all(clients.map((client) => placeOrder(client, nextSeats())));
  const elapsed = machineTime() - startedAt;

  for (const seat of new Set(orders.flatMap(({ seats }) => seats))) {
    const holders = orders.filter(({ seats }) => seats.includes(seat));
    assertExclusive(name, holders);
  }
  const { medianWait, longestWait } = contentionStats(orders);
  return { elapsed, medianWait, longestWait };
}

export async function measureOrders(context: RunContext, remote: RemoteRest, burst: Burst): Promise<Section> {
  const { title } = burst;
  const orders = context.quick ? Math.min(burst.orders, 3) : burst.orders;
  const rounds = scaledRounds(context, 7);
  const rivals = [...contenders("REST", [REQUEST]), ...contenders("TCP", [PLAIN, "redlock", TUNED_REDLOCK])];
  const proxies = await startLatencyProxies([{ port: remote.address.port, roundTrip: ROUND_TRIP }]);
  const address = { ...remote.address, port: proxies.ports[0] as number };
  const opened: LockClient[] = [];

  async function createTask(contender: Contender) {
    const name = contender.protocol === "REST" ? `${PLAIN}, over REST` : contender.name;
    const clients = await Promise.all(Array.from({ length: orders }, () => contender.open(address)));
    opened.push(...clients);
    // Every contender gets the same seats in the same round.
    const random = seededRandom(1);

    async function runRound(): Promise<Metrics> {
      const before = remote.server.requests.length;
      const { result, billed } = await remote.server.countBilled(() =>
        placeOrders(name, clients, () => chooseSeats(burst, random)),
      );
      return { ...result, executed: billed / orders, requests: (remote.server.requests.length - before) / orders };
    }
    return { name, runRound };
  }

  try {
    const tasks = await Promise.all(includedIn(context, rivals).map(createTask));
    const results = await interleave(tasks, {
      rounds,
      warmUp: context.quick ? 0 : 2,
      progress: (done, total) => context.progress(title, done / total),
    });
    const cellsOf = (name: string) =>
      Object.keys(COLUMNS).map((measure) => number(median(defined(series(results.get(name), measure)))));
    return {
      title,
      notes: [
        `An order holds its seats, out of ${SEATS_IN_HALL}, for ${HOLD} ms. Executed commands include those in scripts.`,
        `Medians of ${rounds} rounds. The round trip is ${number(remote.roundTrip)} ms over REST, with the same delay on TCP.`,
      ],
      failures: failuresOf(results),
      head: ["contender", ...Object.values(COLUMNS)],
      rows: tasks.map(({ name }) => [name, ...cellsOf(name)]),
    };
  } finally {
    await Promise.all(opened.map((client) => client.close()));
    await proxies.close();
  }
}
