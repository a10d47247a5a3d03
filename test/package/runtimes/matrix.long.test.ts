import { test } from "vitest";
import { expectScriptToPass } from "../../support/processes/script.ts";

test("the suite passes in every runtime with every adapter that works there", { timeout: 3_600_000 }, ({ signal }) =>
  expectScriptToPass(`${import.meta.dirname}/run.ts`, [], signal),
);
