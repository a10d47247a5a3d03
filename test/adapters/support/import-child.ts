/** Imports the given modules, and throws if they touch anything that Workers forbid at import time. */

function rejectTouch(name: string): never {
  throw new Error(`${name} was touched at import`);
}

function forbid(owner: object, name: string): void {
  Object.defineProperty(owner, name, { configurable: true, get: () => rejectTouch(name) });
}

const FORBIDDEN =
  "setTimeout setInterval setImmediate clearTimeout clearInterval clearImmediate queueMicrotask crypto performance " +
  "AbortController AbortSignal fetch Request Response Headers Buffer";

const modules = process.argv.slice(2);
const print = process.stdout.write.bind(process.stdout);
// Node creates some globals lazily from other globals, so read them all first.
for (const name of FORBIDDEN.split(" ")) Reflect.get(globalThis, name);
for (const name of FORBIDDEN.split(" ")) forbid(globalThis, name);
forbid(Math, "random");
forbid(Date, "now");
// `Date.UTC` stays, because it reads no clock, and croner computes a constant with it.
globalThis.Date = new Proxy(Date, { apply: () => rejectTouch("Date"), construct: () => rejectTouch("Date") });

let count = 0;
for (const module of modules) count += Object.keys(await import(module)).length;
print(String(count));

export {};
