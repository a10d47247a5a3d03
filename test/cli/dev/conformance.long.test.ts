import { startsProcesses } from "../support.ts";
import { testDevConformance } from "./dev-server.ts";

startsProcesses();
testDevConformance(/^/);
