import { IOREDIS_RELEASES } from "../clients/redis-versions.ts";
import { HANDSHAKE_CLIENTS } from "./clients.ts";
import { testHandshakes } from "./matrix.ts";
import { testSelectTimeouts } from "./select-timeouts.ts";

testHandshakes(HANDSHAKE_CLIENTS);
testSelectTimeouts(IOREDIS_RELEASES);
