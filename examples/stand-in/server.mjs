// Stands in for the chat, warehouse or model that an example calls. It is
// JavaScript, because Node.js does not run TypeScript from node_modules.
import { createServer } from "node:http";

/** Long enough for concurrent callers to overlap, so that they need a lock. */
const RESPONSE_DELAY_MS = 500;

const server = createServer((request, response) => {
  console.log(request.method, request.url);
  setTimeout(() => response.end("ok"), RESPONSE_DELAY_MS);
});

server.listen(Number(process.env.PORT ?? 4000), "127.0.0.1", () =>
  console.log("listening", server.address()),
);
