// The REST server as a process of its own, for clients whose leases are too short to survive a pause of the test.
import { startRestServer } from "./server.ts";

const [redisUrl = "", token] = process.argv.slice(2);
const { url } = await startRestServer({ redisUrl, token });
console.log(url);
