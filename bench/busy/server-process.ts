// An HTTP server that acquires one lock for each request. It sends its port to its parent, and exits when that does.
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { openContender } from "./contenders.ts";

const [name = "", backend = ""] = process.argv.slice(2);
const cycle = await openContender(name, JSON.parse(backend));

const server = createServer({ keepAliveTimeout: 0 }, (request, response) => {
  cycle(`${name} ${request.url}`).then(
    () => response.end(),
    () => response.writeHead(500).end(),
  );
});
await once(server.listen(0, "127.0.0.1"), "listening");

process.once("disconnect", () => process.exit());
process.send?.((server.address() as AddressInfo).port);
