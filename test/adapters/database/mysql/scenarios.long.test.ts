import { testContention, testProcessFailures, testServerFailures } from "../../../support/stores/scenarios.ts";
import { serverOf } from "./setup.ts";

const store = serverOf("MariaDB");

testProcessFailures(store);
testContention(store);
testServerFailures(store);
