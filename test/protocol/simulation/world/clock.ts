import type { Clock, Timer } from "../../../../src/index.ts";
import type { ClockPlan } from "../planner/plan.ts";
import { type Random, randomOf } from "./random.ts";
import type { Timeline } from "./timeline.ts";

/** Which of a client's clocks keep running while it is paused. */
export type SeenBy = "both" | "wall" | "none";

const EPOCH = Date.UTC(2026, 10, 1);
const LONGEST_TIMER = 2 ** 31 - 1;

/** The clocks and timers of one client, which is a process or a Worker isolate. */
export class ClientClock {
  /** The clock passed to the library. Its functions may be called unbound or inherited by another object. */
  readonly face: Clock;
  readonly #timeline: Timeline;
  readonly #plan: ClockPlan;
  readonly #random: Random;
  readonly #timers = new Set<object>();
  /** The timers that the library started. */
  readonly #borrowed = new Set<object>();
  #pausedUntil = 0;
  /** The total simulation time spent paused, followed by how much of it each clock missed. */
  #paused = 0;
  #monoMissed = 0;
  #wallMissed = 0;
  #jumped = 0;
  #shown = { mono: 0, wall: 0 };
  /** Whether the process has crashed, so that none of its code runs anymore. */
  dead = false;
  /** Whether a clock that advances only on I/O is behind, because code has been running without I/O. */
  stale = false;

  constructor(timeline: Timeline, plan: ClockPlan, random: Random) {
    this.#timeline = timeline;
    this.#plan = plan;
    this.#random = random;
    // Its own stream, so that a change to how tokens are drawn does not change what a seed does.
    const bytes = randomOf("bytes", random.next());
    this.look();
    this.face = {
      now: () => this.now(),
      monotonic: () => this.#monotonic(),
      timer: (ms, callback) => this.#timer(this.#borrowed, ms, callback),
      random: () => random.next(),
      randomBytes: (length) => new Uint8Array(length).map(() => bytes.whole(0, 255)),
    };
  }

  get frozen(): boolean {
    return this.#plan.frozen;
  }

  get lateness(): number {
    return this.#plan.late;
  }

  /** When its latest pause ended or will end, in simulation time. */
  get pausedUntil(): number {
    return this.#pausedUntil;
  }

  get paused(): boolean {
    return this.#timeline.now < this.#pausedUntil;
  }

  /** The number of pending timers that the library started. */
  get pending(): number {
    return this.#borrowed.size;
  }

  /** How long the client has been running, excluding pauses, in milliseconds of its own clock. */
  running(): number {
    return (this.#timeline.now - this.#paused) * this.#plan.rate;
  }

  #mono(): number {
    return this.#plan.start + (this.#timeline.now - this.#monoMissed) * this.#plan.rate;
  }

  /** Brings the clock up to date, as I/O does in a Worker. */
  look(): void {
    const { offset, rate } = this.#plan;
    const wall = EPOCH + offset + this.#jumped + (this.#timeline.now - this.#wallMissed) * rate;
    this.#shown = { mono: this.#mono(), wall: Math.floor(wall) };
    this.stale = false;
  }

  now(): number {
    if (!this.frozen) this.look();
    return this.#shown.wall;
  }

  #monotonic(): number {
    if (!this.frozen) this.look();
    return this.#shown.mono;
  }

  /** Calls `run` immediately, or when the client's pause ends. */
  whenAwake(run: () => void): void {
    if (this.dead) return;
    if (this.paused) this.#timeline.after(this.#pausedUntil - this.#timeline.now, () => this.whenAwake(run));
    else {
      this.look();
      run();
    }
  }

  pause(ms: number, seenBy: SeenBy, then: () => void): void {
    this.#pausedUntil = this.#timeline.now + ms;
    this.#paused += ms;
    if (seenBy !== "both") this.#monoMissed += ms;
    if (seenBy === "none") this.#wallMissed += ms;
    this.#timeline.after(ms, then);
  }

  jump(ms: number): void {
    this.#jumped += ms;
  }

  timer(ms: number, callback: () => void): Timer {
    return this.#timer(this.#timers, ms, callback);
  }

  #timer(timers: Set<object>, ms: number, callback: () => void): Timer {
    if (Number.isNaN(ms)) throw new Error("cannot set a timer for NaN milliseconds");
    const { rate, late } = this.#plan;
    const wait = Math.min(Math.max(0, ms), LONGEST_TIMER);
    const due = this.#mono() + wait;
    const timer = {};
    timers.add(timer);
    const fire = (): void => {
      if (this.dead || !timers.has(timer)) return;
      const left = (due - this.#mono()) / rate;
      // Timers follow the monotonic clock, so they fire late if it missed a pause.
      if (this.paused) this.#timeline.after(this.#pausedUntil - this.#timeline.now, fire);
      else if (left > 1e-6) this.#timeline.after(left, fire);
      else {
        timers.delete(timer);
        this.look();
        callback();
      }
    };
    const lateness = late && this.#random.chance(0.5) ? this.#random.next() * late : 0;
    this.#timeline.after(wait / rate + lateness, fire);
    return { cancel: () => void timers.delete(timer), unref: () => {} };
  }
}
