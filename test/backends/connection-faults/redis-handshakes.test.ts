import { HANDSHAKE_CLIENTS } from "./handshakes/clients.ts";
import { testHandshakes } from "./handshakes/matrix.ts";

/** One client for each way in which a handshake can go wrong. The long test has all of them. */
const SAMPLE = ["ioredis 5 without a ready check", "ioredis 6", "node-redis 6", "node-redis 6 pool"];

testHandshakes(HANDSHAKE_CLIENTS.filter(({ name }) => SAMPLE.includes(name)));
