import { HANDSHAKE_CLIENTS } from "./clients.ts";
import { testHandshakes } from "./matrix.ts";

testHandshakes(HANDSHAKE_CLIENTS);
