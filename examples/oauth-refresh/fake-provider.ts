// A provider for trying the example. Each refresh token works once, starting
// with "refresh-0".
import { createServer } from "node:http";
import { text } from "node:stream/consumers";

let refreshes = 0;
// Random, so that a token from before a restart is never issued again.
let accessToken = crypto.randomUUID();

const server = createServer(async (request, response) => {
  if (request.url === "/me") {
    const isValid = request.headers.authorization === `Bearer ${accessToken}`;
    return response
      .writeHead(isValid ? 200 : 401)
      .end(isValid ? `Hello. Refreshes so far: ${refreshes}\n` : "");
  }

  const token = new URLSearchParams(await text(request)).get("refresh_token");
  if (token !== `refresh-${refreshes}`)
    return response.writeHead(400).end('{"error":"invalid_grant"}');

  refreshes++;
  accessToken = crypto.randomUUID();
  const issued = {
    access_token: accessToken,
    refresh_token: `refresh-${refreshes}`,
    expires_in: 3600,
  };
  return response.end(JSON.stringify(issued));
});
server.listen(Number(process.env.PORT ?? 4000), "127.0.0.1", () =>
  console.log("listening", server.address()),
);
