// Simulates network latency in a separate process, so that it does not take time from the process that measures.
// links.ts starts it with the links as JSON. It prints its ports, and exits when its stdin closes.
import { startTcpProxy } from "../../test/support/network/tcp-proxy.ts";
import type { Link } from "./links.ts";

const links: Link[] = JSON.parse(process.argv[2] ?? "[]");
const proxies = await Promise.all(links.map(({ port }) => startTcpProxy(port)));
for (const [index, proxy] of proxies.entries()) proxy.delay((links[index]?.roundTrip ?? 0) / 2);
console.log(JSON.stringify(proxies.map(({ port }) => port)));
process.stdin.resume().once("end", () => process.exit());
