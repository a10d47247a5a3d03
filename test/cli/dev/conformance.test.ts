// The short form of conformance.long.test.ts.
import { conformance } from "holdfast/conformance";
import { startsProcesses } from "../support.ts";
import { testDevConformance } from "./dev-server.ts";

startsProcesses();
testDevConformance(conformance);
