// The short form of dev-conformance.long.test.ts.
import { CLIENT_SUITE } from "../support/short-suite.ts";
import { testDevConformance } from "./dev-server.ts";
import { startsProcesses } from "./support.ts";

startsProcesses();
testDevConformance(CLIENT_SUITE);
