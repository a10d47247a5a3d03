// Serves the function locally, because `vercel dev` may ask for an account.
import { createServer } from "node:http";
import { GET } from "./api/digest.ts";

const server = createServer(async (request, response) => {
  if (request.url !== "/api/digest") {
    return response.writeHead(404).end("GET /api/digest\n");
  }

  try {
    const url = `http://localhost${request.url}`;
    const headers = { authorization: request.headers.authorization ?? "" };
    const reply = await GET(new Request(url, { headers }));
    response.writeHead(reply.status).end(await reply.text());
  } catch (error) {
    console.error(error);
    response.writeHead(500).end("The function failed\n");
  }
});

server.listen(Number(process.env.PORT ?? 3000), "127.0.0.1", () =>
  console.log("listening", server.address()),
);
