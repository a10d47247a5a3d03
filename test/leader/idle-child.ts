// A leader with no timer or socket of its own. Neither a signal handler nor a renewal keeps a process alive.
import { memory } from "../../adapters/memory.ts";
import { createLocks } from "../../src/index.ts";
import { lead } from "../../src/leader.ts";

const locks = createLocks(memory(), { ttl: "600ms", onEvent: ({ type }) => console.log(type) });
process.on("SIGTERM", () => locks.close({ grace: "10s" }));

await lead(locks, "idle", () => {});
console.log("left the election");
