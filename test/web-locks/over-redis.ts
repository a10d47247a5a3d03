/**
 * Preloaded to replace `navigator.locks` with a manager backed by Redis. Reads the URL and prefix from the environment.
 */
import { Redis } from "ioredis";
import { ioredis } from "../../adapters/ioredis.ts";
import { createLocks } from "../../src/index.ts";
import { lockManager } from "../../src/web-locks.ts";

const { LOCKS_URL = "", LOCKS_PREFIX = "" } = process.env;
const locks = createLocks(ioredis(new Redis(LOCKS_URL)), { prefix: LOCKS_PREFIX, ttl: "2s" });
Object.defineProperty(navigator, "locks", { value: lockManager(locks) });
