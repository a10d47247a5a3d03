import { test } from "vitest";
import { expectScriptToPass } from "../../support/processes/script.ts";

test("nothing grows during two minutes of calls over dropped connections", { timeout: 600_000 }, ({ signal }) =>
  expectScriptToPass(`${import.meta.dirname}/main.ts`, ["120"], signal),
);
