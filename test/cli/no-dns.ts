// Preload this to make every host name fail to resolve, including the `localhost` that clients fall back to.
import dns from "node:dns";
import { syncBuiltinESMExports } from "node:module";

function lookup(host: string, ...rest: unknown[]): void {
  const callback = rest.at(-1) as (error: Error) => void;
  process.nextTick(callback, Object.assign(new Error(`getaddrinfo ENOTFOUND ${host}`), { code: "ENOTFOUND" }));
}

Object.assign(dns, { lookup });
syncBuiltinESMExports();
