// The short form of conformance.long.test.ts.
import { CLIENT_SUITE } from "../../support/short-suite.ts";
import { startsProcesses } from "../support.ts";
import { testDevConformance } from "./dev-server.ts";

startsProcesses();
testDevConformance(CLIENT_SUITE);
