// Simulates network latency in a separate process, so that it does not take time from the process that measures.
// latency-proxies.ts starts it with the routes as JSON. It prints its ports and exits when its stdin closes.
import { startTcpProxy } from "../../test/support/network/tcp-proxy.ts";
import type { Route } from "./latency-proxies.ts";

const routes: Route[] = JSON.parse(process.argv[2] ?? "[]");
const proxies = await Promise.all(routes.map(({ port }) => startTcpProxy(port)));
for (const [index, proxy] of proxies.entries()) {
  const roundTrip = routes[index]?.roundTrip ?? 0;
  // A timer takes about a millisecond at least, so a short round trip has room for only one.
  if (roundTrip < 1) proxy.delay(roundTrip, "replies");
  else proxy.delay(roundTrip / 2);
}
console.log(JSON.stringify(proxies.map(({ port }) => port)));
process.stdin.resume().once("end", () => process.exit());
