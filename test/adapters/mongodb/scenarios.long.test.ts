import { testContention, testProcessFailures, testServerFailures } from "../../support/stores/scenarios.ts";
import { standalone } from "./setup.ts";

const store = standalone();

testProcessFailures(store);
testContention(store);
testServerFailures(store);
