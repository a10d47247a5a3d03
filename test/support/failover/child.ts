import { LOCKERS } from "./lockers.ts";
import { runWorker } from "./worker.ts";

await runWorker(LOCKERS);
