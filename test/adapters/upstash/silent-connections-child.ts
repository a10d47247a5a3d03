// Reads each key on a line of input with a new adapter, and prints the line's outcome. It runs in Node.js, Deno and Bun.
import process from "node:process";
import { createInterface } from "node:readline";
import { upstash } from "../../../adapters/upstash.ts";

/** Longer than the adapter takes to suspect a connection. */
const PATIENCE = 3500;

const { REST_URL: url = "", WRAPPER_PROXY, REFUSES_DISPATCHER } = process.env;

if (WRAPPER_PROXY) {
  // Deno would resolve a literal. Miniflare depends on this package.
  const packageName = "undici";
  const dispatcher = new (await import(packageName)).ProxyAgent(WRAPPER_PROXY);
  const original = fetch;
  globalThis.fetch = (target, init) => original(target, { dispatcher, ...init } as RequestInit);
}

if (REFUSES_DISPATCHER) {
  // Like the `fetch` of undici 6 and 7.
  const original = fetch;
  globalThis.fetch = async (target, init = {}) => {
    if ("dispatcher" in init) throw new TypeError("fetch failed");
    return await original(target, init);
  };
}

async function read(key: string): Promise<unknown> {
  const timeout = key === "impatient" ? 100 : undefined;
  return await upstash({ url, token: "token", timeout }).getMany?.([key], 60_000);
}

for await (const line of createInterface({ input: process.stdin })) {
  const timer = setTimeout(() => console.log("silent"), PATIENCE);
  Promise.all(line.split(" ").map(read))
    .then(([values]) => console.log(`${values}`))
    .catch((error) => console.log(error.message))
    .finally(() => clearTimeout(timer));
}
