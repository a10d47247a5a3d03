import { IOREDIS_RELEASES } from "../clients/redis-versions.ts";
import { HANDSHAKE_CLIENTS } from "./clients.ts";
import { testHandshakes } from "./matrix.ts";
import { testSelectTimeouts } from "./select-timeouts.ts";

/** One client for each way in which a handshake can go wrong. The long test has all of them. */
const SAMPLE = [
  "ioredis 5 without a ready check",
  "ioredis 6",
  "node-redis 6",
  "node-redis 6 pool",
  "node-redis 6 with Sentinel",
];

testHandshakes(HANDSHAKE_CLIENTS.filter(({ name }) => SAMPLE.includes(name)));
testSelectTimeouts(IOREDIS_RELEASES);
