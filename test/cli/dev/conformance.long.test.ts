import { fullSuite } from "../../support/scenarios/on-package.ts";
import { startsProcesses } from "../support.ts";
import { testDevConformance } from "./dev-server.ts";

startsProcesses();
testDevConformance(fullSuite);
