import { describe } from "vitest";
import { testStoreConformance } from "../../../support/stores/conformance.ts";
import { testContention, testProcessFailures, testServerFailures } from "../../../support/stores/scenarios.ts";
import { managesItsTable, staysOutOfSessions, worksWithEveryPool } from "./behavior.ts";
import { connect } from "./client.ts";
import { readsFormat1 } from "./format-1.ts";
import { serverOf } from "./setup.ts";
import { sharesStatements } from "./sharing.ts";

describe.each(["MariaDB", "MySQL"] as const)("%s", (flavor) => {
  const store = serverOf(flavor);
  describe.each([false, true])("conformance (fair: %s)", (fair) =>
    testStoreConformance(() => connect(store.server().url), { fair }),
  );
  // The other files run the rest on MariaDB.
  if (flavor === "MariaDB") return;
  worksWithEveryPool(store);
  staysOutOfSessions(store);
  managesItsTable(store);
  readsFormat1(store);
  sharesStatements(store);
});

const store = serverOf("MariaDB");

testProcessFailures(store);
testContention(store);
testServerFailures(store);
