/** Runs `cached` and `deleteResult` in random histories with outages, flushes, forced releases and killed processes. */
import { type MemoryTransport, memory } from "../../adapters/memory.ts";
import { createLocks, isLockError, type Locks, type Transport } from "../../src/index.ts";
import { quorum } from "../../src/quorum.ts";
import { cached, deleteResult, SingleFlightError } from "../../src/single-flight.ts";
import { type VirtualClock, virtualClock } from "../../src/testing/virtual-clock.ts";
import { seededRandom } from "../support/random/random.ts";
import { BLACK_HOLE, type Call, LOST_REPLY, type Treatment, wire } from "../support/virtual/wire.ts";
import { WRONG_PASSWORD } from "./cached-support.ts";
import { sleep } from "./support.ts";

const NAME = "searched";
const STEPS = 60;
const RESET = new Error("connection reset");
const FAULTS: Treatment[] = [
  BLACK_HOLE,
  LOST_REPLY,
  WRONG_PASSWORD,
  { refuses: RESET },
  { throws: RESET },
  { requestDelay: 3000 },
  { twice: true },
];

interface Process {
  locks: Locks;
  isKilled: boolean;
  /** Affects this share of the matching requests until that time. */
  outage?: { fault: Treatment; commands: RegExp; share: number; until: number };
}

export interface Findings {
  violations: string[];
  /** How many calls were answered after a deletion, which shows that the search checks something. */
  checkedAnswers: number;
}

class History implements Findings {
  readonly violations: string[] = [];
  checkedAnswers = 0;
  readonly #clock: VirtualClock;
  readonly #random: () => number;
  readonly #hasWakeups: boolean;
  readonly #options: { keep: string; stale: string };
  readonly #processes: Process[];
  readonly #pending: Promise<unknown>[] = [];
  #servers: MemoryTransport[];
  #version = 0;
  /** The latest version whose `deleteResult` has resolved. */
  #deletedBefore = 0;

  constructor(seed: number, servers: number) {
    this.#clock = virtualClock(seed);
    this.#random = seededRandom(seed);
    this.#hasWakeups = this.#pick([true, false]);
    this.#options = { keep: this.#pick(["2s", "1m"]), stale: this.#pick(["0s", "1h"]) };
    this.#servers = Array.from({ length: servers }, () => memory({ clock: this.#clock }));
    this.#processes = [this.#startProcess(), this.#startProcess(), this.#startProcess()];
  }

  async run(): Promise<void> {
    const live = [...this.#processes];
    for (let step = 0; step < STEPS; step++) {
      const index = this.#pick([0, 0, 1, 2]);
      const process = live[index] as Process;
      const draw = this.#random();

      if (draw < 0.6) this.#pending.push(this.#read(process));
      else if (draw < 0.75) this.#pending.push(this.#change(process));
      else if (draw < 0.94) this.#beginOutage(process);
      else if (draw < 0.97) this.#servers = this.#servers.map(() => memory({ clock: this.#clock }));
      else live[index] = this.#replace(process);
      await this.#clock.advance(this.#pick([0, 5, 100, 700, 2000]));
    }

    await this.#clock.runUntilSettled(Promise.all(this.#pending));
    await this.#clock.runUntilSettled(Promise.all(this.#processes.map(({ locks }) => locks.close())));
  }

  #pick<T>(choices: readonly T[]): T {
    return choices[Math.floor(this.#random() * choices.length)] as T;
  }

  #startProcess(): Process {
    const sharesProcess = this.#pick([true, true, false]);
    const treat = ({ command }: Call): Treatment => {
      if (process.isKilled) return BLACK_HOLE;

      const { fault, commands, share = 0, until = 0 } = process.outage ?? {};
      const isAffected = this.#clock.monotonic() < until && commands?.test(command) && this.#random() < share;
      return isAffected && fault ? fault : { requestDelay: this.#pick([0, 5]), responseDelay: this.#pick([0, 5, 80]) };
    };
    const wires = this.#servers.map((server, index) => {
      const current = () => this.#servers[index] as MemoryTransport;
      const flushable: Transport = { set: (...all) => current().set(...all), eval: (...all) => current().eval(...all) };
      // After a flush, the subscriptions silently miss their messages.
      return {
        ...wire(flushable, this.#clock, treat),
        sharesProcess,
        wakeups: this.#hasWakeups ? server.wakeups : undefined,
      };
    });

    const backend = wires.length > 1 ? quorum(wires, { maxTtl: 0 }) : (wires[0] as Transport);
    const process: Process = { locks: createLocks(backend, { clock: this.#clock, onEvent() {} }), isKilled: false };
    return process;
  }

  #replace(killed: Process): Process {
    killed.isKilled = true;
    const process = this.#startProcess();
    this.#processes.push(process);
    return process;
  }

  #beginOutage(process: Process): void {
    const until = this.#clock.monotonic() + this.#pick([50, 1500, 8000]);
    const commands = this.#pick([/./, /./, /release|store/, /result-release|store/]);
    process.outage = { fault: this.#pick(FAULTS), commands, share: this.#pick([0.5, 1]), until };
  }

  async #change({ locks }: Process): Promise<void> {
    const version = ++this.#version;
    try {
      // A computation in progress only notices this at its next renewal.
      if (this.#random() < 0.3) await locks.forceRelease(NAME);
      await deleteResult(locks, NAME, { wait: "20s" });
      this.#deletedBefore = Math.max(this.#deletedBefore, version);
    } catch (error) {
      if (!isLockError(error)) this.violations.push(`deleteResult threw ${error}`);
    }
  }

  async #read({ locks }: Process): Promise<void> {
    const oldestAllowed = this.#deletedBefore;
    let runs = 0;
    const load = async () => {
      if (++runs > 1) this.violations.push("a callback ran twice");
      const version = this.#version;
      const fails = this.#random() < 0.15;
      await sleep(this.#clock, this.#pick([0, 50, 1000, 3000, 7000]));
      if (fails) throw new RangeError("The source has failed");
      return version;
    };

    try {
      const version = await cached(locks, NAME, this.#options, load);
      if (oldestAllowed > 0) this.checkedAnswers++;
      if (!(version >= oldestAllowed)) this.violations.push(`got version ${version} after deleting ${oldestAllowed}`);
    } catch (error) {
      const isFromSource = error instanceof RangeError || error instanceof SingleFlightError;
      if (!isFromSource) this.violations.push(`cached threw ${error}`);
    }
  }
}

export async function searchCache(seeds: { from: number; count: number }, servers: number): Promise<Findings> {
  const findings: Findings = { violations: [], checkedAnswers: 0 };
  for (let seed = seeds.from; seed < seeds.from + seeds.count; seed++) {
    const history = new History(seed, servers);
    await history.run();
    findings.violations.push(...history.violations.map((violation) => `seed ${seed}: ${violation}`));
    findings.checkedAnswers += history.checkedAnswers;
  }
  return findings;
}
