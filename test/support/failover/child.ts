import { LOCKERS } from "./lockers.ts";
import { work } from "./worker.ts";

await work(LOCKERS);
