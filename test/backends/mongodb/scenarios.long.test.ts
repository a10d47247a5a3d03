import { noUnhandledRejections } from "../../support/outcome.ts";
import { testContention, testProcessFailures, testServerFailures } from "../../support/stores/scenarios.ts";
import { standalone } from "./setup.ts";

noUnhandledRejections();
const store = standalone();

testProcessFailures(store);
testContention(store);
testServerFailures(store);
