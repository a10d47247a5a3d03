import { Redis } from "ioredis";
import { testReconnects } from "./ioredis.ts";

testReconnects(Redis, { delays: 40, sentinelTimeout: 4 });
