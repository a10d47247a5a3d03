// Both clients need these globals too, but Deno 2.1 only shows them to npm packages.

/** Declared here because Deno checks this file with the project's own types. */
interface NodeGlobals {
  Buffer: { from(text: string): Uint8Array };
  setImmediate(callback: () => void): unknown;
}

declare const process: { getBuiltinModule(name: string): NodeGlobals };

const MODULES = { Buffer: "node:buffer", setImmediate: "node:timers" };

export function getNodeGlobal<Name extends keyof NodeGlobals>(name: Name): NodeGlobals[Name] {
  return (globalThis as Partial<NodeGlobals>)[name] ?? process.getBuiltinModule(MODULES[name])[name];
}
