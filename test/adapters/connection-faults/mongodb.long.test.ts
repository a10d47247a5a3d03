import { MONGODB_CLIENTS } from "./clients/mongodb.ts";
import { testFaults } from "./matrix.ts";
import { REAL } from "./scales.ts";
import { startMongoServers } from "./servers/mongodb.ts";

testFaults(MONGODB_CLIENTS, startMongoServers, REAL);
