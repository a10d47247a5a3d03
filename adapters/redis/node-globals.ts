// Both clients need these globals too, but Deno 2.1 only shows them to npm packages.

/** Declared here because Deno checks this file with the project's own types. */
interface NodeGlobals {
  Buffer: { from(text: string): Uint8Array };
  setImmediate(callback: () => void): unknown;
}

declare const process: { getBuiltinModule(name: string): NodeGlobals };

export function getNodeGlobal<Name extends keyof NodeGlobals>(name: Name, module: string): NodeGlobals[Name] {
  return (globalThis as Partial<NodeGlobals>)[name] ?? process.getBuiltinModule(module)[name];
}
