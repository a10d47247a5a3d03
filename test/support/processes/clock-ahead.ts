// Preload this with Node (`--import`) or Bun (`--preload`) to skew an example's clock by CLOCK_AHEAD_MS. Only the
// current time of Date changes. Timers and the monotonic clock are unaffected, as on a machine with a wrong clock.
const ahead: number = Number(process.env.CLOCK_AHEAD_MS);
const right: DateConstructor = globalThis.Date;
const now = (): number => right.now() + ahead;

globalThis.Date = new Proxy(right, {
  get: (target, key, receiver) => (key === "now" ? now : Reflect.get(target, key, receiver)),
  apply: (target) => new target(now()).toString(),
  construct: (target, args, newTarget) => Reflect.construct(target, args.length > 0 ? args : [now()], newTarget),
});
