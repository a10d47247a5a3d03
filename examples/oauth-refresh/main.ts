// A service that calls the provider's API for its clients. You can run any number of instances.
import { createServer } from "node:http";
import { Redis } from "ioredis";
import { sharedAccessToken } from "./access-token.ts";

const redisUrl = process.env.REDIS_URL;
if (!redisUrl) throw new Error("Set REDIS_URL.");

// The write of a new refresh token must survive an outage, but by default ioredis drops it after 20 retries.
const redis = new Redis(redisUrl, { maxRetriesPerRequest: null });
redis.on("error", console.error);
const accessToken = sharedAccessToken(redis, process.env.PROVIDER ?? "acme");

function ask(token: string): Promise<Response> {
  const url = process.env.API_URL;
  if (!url) throw new Error("Set API_URL.");

  return fetch(url, { headers: { authorization: `Bearer ${token}` } });
}

async function profile(): Promise<{ status: number; text: string }> {
  const token = await accessToken();
  let answer = await ask(token);
  // The provider revoked the token early. However many requests notice that, only one refreshes it.
  if (answer.status === 401) answer = await ask(await accessToken(token));
  return { status: answer.status, text: await answer.text() };
}

const server = createServer(async (_request, response) => {
  const { status, text } = await profile().catch((error) => {
    console.error(error);
    return { status: 503, text: "no access at the moment\n" };
  });
  // An open keep-alive connection would delay the shutdown until it times out.
  if (!server.listening) response.setHeader("connection", "close");
  response.writeHead(status).end(text);
});

server.listen(Number(process.env.PORT ?? 3000), () => console.log("listening", server.address()));

process.once("SIGTERM", () => {
  // Every refresh belongs to a request, so the lock is released by the time all requests have finished.
  server.close(() => redis.disconnect());
});
