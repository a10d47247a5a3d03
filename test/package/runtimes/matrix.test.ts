import { test } from "vitest";
import { expectScriptToPass } from "../../support/processes/script.ts";

test("the suite passes in every runtime", { timeout: 1_800_000 }, ({ signal }) =>
  expectScriptToPass(`${import.meta.dirname}/run.ts`, [], signal),
);
