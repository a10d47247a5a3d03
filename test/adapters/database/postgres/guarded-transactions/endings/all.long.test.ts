import { BUILDERS, RARE_BUILDERS } from "../support/builders.ts";
import { testEndings } from "./suite.ts";
import { ENDINGS } from "./table.ts";

await testEndings({ ...BUILDERS, ...RARE_BUILDERS }, ENDINGS);
