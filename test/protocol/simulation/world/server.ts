import type { Member } from "../../../../adapters/js-scripts/sorted-set.ts";
import { MemoryData, nameOf, portFor, type ScriptName } from "../../../support/lua/js-scripts.ts";
import type { ServerPlan } from "../planner/plan.ts";
import type { Timeline } from "./timeline.ts";

/** A stored key. `expires` is on the server's clock. */
export interface Entry {
  value: string;
  expires: number;
}

/** Half a year. */
const OLD = 15_000_000_000;
const EPOCH = Date.UTC(2026, 10, 1);

/** A simulated Redis that runs the JavaScript ports of the scripts, with its own clock, restarts and failovers. */
export class Server {
  readonly #timeline: Timeline;
  readonly #plan: ServerPlan;
  readonly #known = new Set<ScriptName>();
  #jumped = 0;
  #data: MemoryData;
  /** A snapshot after each command, used to simulate a lagging replica. */
  readonly #past: { at: number; entries: Map<string, Entry> }[] = [];
  downUntil = 0;
  hungUntil = 0;
  refusesUntil = 0;
  fullUntil = 0;
  movesUntil = 0;
  /** The error with which it responds to every script that has a receipt's key. */
  receiptRefusal: string | undefined;
  /** The number of restarts and failovers. Each loses the replies in flight. */
  lives = 0;
  /** How often it lost data. */
  losses = 0;
  /** How often its clock jumped. */
  jumps = 0;
  /** The simulation time of the last data loss. */
  lostAt: number = Number.NEGATIVE_INFINITY;
  /** Publishes a message and returns the number of subscribers. */
  publish: (channel: string, message: string) => number = () => 0;
  /** When it started, by its own clock. */
  #started: number;

  readonly #journals: boolean;

  constructor(timeline: Timeline, plan: ServerPlan, journals: boolean) {
    this.#timeline = timeline;
    this.#plan = plan;
    this.#journals = journals;
    this.#data = this.#open();
    this.#started = this.clock() - (plan.age ?? OLD);
  }

  #open(): MemoryData {
    const data = new MemoryData(() => this.clock());
    data.publish = (channel, message) => this.publish(channel, message);
    return data;
  }

  clock(): number {
    return EPOCH + this.#plan.offset + this.#jumped + this.#timeline.now * this.#plan.rate;
  }

  /** The speed of its clock relative to simulation time. */
  get rate(): number {
    return this.#plan.rate;
  }

  get down(): boolean {
    return this.#timeline.now < this.downUntil;
  }

  peek(key: string): Entry | undefined {
    const value = this.#data.get(key);
    return value === undefined ? undefined : { value, expires: Math.floor(this.clock()) + this.#data.pttl(key) };
  }

  /** Like `peek` for a sorted set, which it does not serialize. */
  listMembers(key: string): Readonly<Member>[] {
    return this.#data.pttl(key) < 0 ? [] : this.#data.getSorted(key).slice(0);
  }

  keys(): string[] {
    return this.#data.keys();
  }

  /** Executes a command. Throws if Redis would reply with an error. */
  execute(command: readonly string[]): unknown {
    const reply = this.#run(command);
    if (this.#journals) this.#past.push({ at: this.#timeline.now, entries: this.#entries() });
    if (this.#past.length > 100) this.#past.shift();
    return reply;
  }

  #run([name, ...args]: readonly string[]): unknown {
    const data = this.#data;
    const [first = "", second = "", , , px] = args;
    if (name === "SET") {
      if (data.get(first) !== undefined) return null;
      data.set(first, second, Number(px));
      return "OK";
    }
    if (name === "MGET") return args.map((key) => data.get(key) ?? null);
    const script = nameOf(first);
    if (!script) throw new Error(`ERR unknown command ${name}`);
    if (name === "EVAL") this.#known.add(script);
    if (!this.#known.has(script)) throw new Error("NOSCRIPT No matching script. Please use EVAL.");
    const keys = args.slice(2, 2 + Number(second));
    const rest = args.slice(2 + Number(second));
    const answer = portFor(script)(data, keys as [string, string, string], rest);
    // Add the run id and the uptime, which the port omits because the memory adapter never restarts.
    if (script === "quorum-acquire" && rest[4] === "1" && Array.isArray(answer) && answer[0] === "granted")
      answer[3] = this.#plan.mute ? "= " : `=${this.#runId()} ${this.uptime()}`;
    return answer;
  }

  /** The uptime as INFO reports it: the difference between two wall clock readings in whole seconds. */
  uptime(): number {
    return Math.floor(this.clock() / 1000) - Math.floor(this.#started / 1000);
  }

  #runId(): string {
    return `run${this.lives}`;
  }

  #entries(): Map<string, Entry> {
    return new Map(this.#data.keys().map((key) => [key, this.peek(key) as Entry]));
  }

  /** Restarts with these keys. Like Redis, it preserves their absolute expiry times. */
  #begin(entries: Map<string, Entry>, down: number): void {
    const now = Math.floor(this.clock());
    this.#data = this.#open();
    for (const [key, { value, expires }] of entries) this.#data.set(key, value, expires - now);
    this.#known.clear();
    this.downUntil = this.#timeline.now + down;
    this.hungUntil = 0;
    this.lives++;
  }

  restart(down: number, empty: boolean): void {
    if (empty) this.#lose();
    this.#begin(empty ? new Map() : this.#entries(), down);
    this.#started = this.clock() + down * this.#plan.rate;
  }

  #lose(): void {
    this.losses++;
    this.lostAt = this.#timeline.now;
  }

  /** Fails over to a replica that lacks the last `lag` ms of writes and whose clock differs by `skew`. */
  failOver(lag: number, skew: number): void {
    const known = this.#past.filter(({ at }) => at <= this.#timeline.now - lag).at(-1);
    this.#jumped += skew;
    this.#started += skew;
    this.#lose();
    this.#begin(known?.entries ?? new Map(), Math.min(lag, 20));
  }

  /** Stalls for `ms`, and then executes the commands that arrived in the meantime. */
  hang(ms: number): void {
    this.hungUntil = Math.max(this.hungUntil, this.#timeline.now + ms);
  }

  /** Rejects all commands for `ms`, as if it were loading or refusing connections. No data is lost. */
  refuse(ms: number): void {
    this.refusesUntil = Math.max(this.refusesUntil, this.#timeline.now + ms);
  }

  get hangs(): boolean {
    return this.#timeline.now < this.hungUntil;
  }

  /** Whether it is out of memory, with eviction disabled. */
  get full(): boolean {
    return this.#timeline.now < this.fullUntil;
  }

  /** Whether the locks' slot is migrating to another node. */
  get moves(): boolean {
    return this.#timeline.now < this.movesUntil;
  }

  get refuses(): boolean {
    return this.#timeline.now < this.refusesUntil;
  }

  jump(ms: number): void {
    this.jumps++;
    this.#jumped += ms;
  }

  flushScripts(): void {
    this.#known.clear();
  }

  delete(key: string): void {
    this.#data.delete(key);
  }
}
