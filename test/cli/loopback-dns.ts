// Preload this to make every host name resolve to 127.0.0.1, without a DNS query.
import dns from "node:dns";

const { lookup } = dns;

Object.assign(dns, {
  lookup: (_host: string, ...rest: unknown[]): void => Reflect.apply(lookup, dns, ["127.0.0.1", ...rest]),
});
