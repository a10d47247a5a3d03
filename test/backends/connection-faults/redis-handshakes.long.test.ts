import { HANDSHAKE_CLIENTS } from "./handshakes/clients.ts";
import { testHandshakes } from "./handshakes/matrix.ts";

testHandshakes(HANDSHAKE_CLIENTS);
