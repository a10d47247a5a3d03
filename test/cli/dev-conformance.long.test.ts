import { testDevConformance } from "./dev-server.ts";
import { startsProcesses } from "./support.ts";

startsProcesses();
testDevConformance(/^/);
