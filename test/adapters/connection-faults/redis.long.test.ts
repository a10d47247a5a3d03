import { REDIS_CLIENTS } from "./clients/redis.ts";
import { testFaults } from "./matrix.ts";
import { REAL } from "./scales.ts";
import { startRedisServers } from "./servers/redis.ts";

testFaults(REDIS_CLIENTS, startRedisServers, REAL);
