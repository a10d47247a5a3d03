// The tests only use what both versions have, so the current types describe the bundle.
export { database } from "../../../../adapters/database.ts";
export { durableObject, LocksObject } from "../../../../adapters/durable-object.ts";
export { ioredis } from "../../../../adapters/ioredis.ts";
export { memory } from "../../../../adapters/memory.ts";
export { mongodb } from "../../../../adapters/mongodb.ts";
export { upstash } from "../../../../adapters/upstash.ts";
export { isOverdue, lastRun, runScheduled, schedule } from "../../../../src/cron.ts";
export { createLocks } from "../../../../src/index.ts";
export { quorum } from "../../../../src/quorum.ts";
export { deleteResult, singleFlight } from "../../../../src/single-flight.ts";
