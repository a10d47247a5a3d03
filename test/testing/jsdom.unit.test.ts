import { runInNewContext } from "node:vm";
import { build } from "esbuild";
import { expect, onTestFinished, test } from "vitest";
import { FLIGHT_CHANNEL, HASH_BASE, HASH_MODULUS } from "../../src/protocol/formats.ts";
import { flightChannelOf, isWellFormedWithin } from "../../src/protocol/keys.ts";
import * as program from "./in-jsdom.ts";

const { outputFiles } = await build({
  entryPoints: [`${import.meta.dirname}/in-jsdom.ts`],
  bundle: true,
  write: false,
  target: "es2022",
  globalName: "program",
});

/** Hides the symbols of `using`, as in a runtime that lacks them. They cannot be deleted. */
const HIDE_DISPOSE = `globalThis.Symbol = ((real) => new Proxy((text) => real(text), {
  get: (_, key) => (/dispose/i.test(key) ? undefined : real[key]),
}))(Symbol)`;

/** Loads the program with only globals that Jest's jsdom has. That leaves out `TextEncoder` and `setImmediate`. */
function inJsdom(): typeof program {
  const timers = new Map<number, NodeJS.Timeout>();
  onTestFinished(() => timers.forEach(clearTimeout));

  const globals = {
    AbortController,
    AbortSignal,
    DOMException,
    btoa,
    performance: { now: () => performance.now() },
    crypto: { getRandomValues: crypto.getRandomValues.bind(crypto) },
    // As in a browser, a timer is a number.
    setTimeout: (callback: () => void, ms: number) => timers.set(timers.size + 1, setTimeout(callback, ms)).size,
    clearTimeout: (id: number) => clearTimeout(timers.get(id)),
  };
  return runInNewContext(`${HIDE_DISPOSE}; ${outputFiles[0]?.text}; program`, globals);
}

test.for(Object.keys(program.ENTRY_POINTS))("works on memory() with only jsdom's globals: %s", async (name) => {
  expect(await inJsdom().ENTRY_POINTS[name]?.()).toEqual([1, 2]);
});

test.for(Object.keys(program.DISPOSALS))("can be disposed of without Symbol.asyncDispose: %s", async (name) => {
  expect(await inJsdom().DISPOSALS[name]?.()).toBe(true);
});

test.for([0, 0x7f, 0x80, 0x7ff, 0x800, 0xffff, 0x10000, 0x10ffff])(
  "a name's size and channel come from the same bytes as TextEncoder's: code point %i",
  (point) => {
    const name = `a${String.fromCodePoint(point)}z`;
    const bytes = new TextEncoder().encode(name);
    const hash = bytes.reduce((total, byte) => (total * HASH_BASE + byte) % HASH_MODULUS, 0);

    expect(flightChannelOf(name)).toBe(FLIGHT_CHANNEL + hash);
    expect([isWellFormedWithin(name, bytes.length), isWellFormedWithin(name, bytes.length - 1)]).toEqual([true, false]);
  },
);
