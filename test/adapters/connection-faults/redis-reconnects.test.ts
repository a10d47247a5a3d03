import { Redis } from "ioredis";
import { testReconnects } from "./ioredis-reconnects.ts";

testReconnects(Redis, { delays: 40, sentinelTimeout: 4 });
