// `npm run emulator` serves Upstash's REST API until it is stopped, in front of the Redis at REDIS_URL or a private one.
// Tests use it for clients whose leases are too short to survive a pause of the test's own process.
import { parseArgs } from "node:util";
import { shareRedis } from "../servers/redis.ts";
import { startRestServer } from "./server.ts";

const { values } = parseArgs({
  options: { host: { type: "string" }, port: { type: "string", default: "0" }, token: { type: "string" } },
});
if (!values.token) {
  console.error("Choose a token, as in: npm run emulator -- --port 8079 --token local");
  process.exit(2);
}

const redis = await shareRedis();
const { host, port, token } = values;
const { url } = await startRestServer({ redisUrl: redis.url, token, host, port: Number(port) });
console.log(url);
