import { IOREDIS_RELEASES } from "./clients/redis-versions.ts";
import { HANDSHAKE_CLIENTS } from "./handshakes/clients.ts";
import { testHandshakes } from "./handshakes/matrix.ts";
import { testSelectTimeouts } from "./handshakes/select-timeouts.ts";

testHandshakes(HANDSHAKE_CLIENTS);
testSelectTimeouts(IOREDIS_RELEASES);
