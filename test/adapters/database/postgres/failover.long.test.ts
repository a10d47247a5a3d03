import { testFailoverLimits } from "./support/failover-limits.ts";
import { startStandbyPair } from "./support/standby.ts";

await testFailoverLimits(await startStandbyPair());
