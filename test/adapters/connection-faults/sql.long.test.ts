import { SQL_CLIENTS } from "./clients/sql.ts";
import { testFaults } from "./matrix.ts";
import { REAL } from "./scales.ts";
import { startSqlServers } from "./servers/sql.ts";

testFaults(SQL_CLIENTS, startSqlServers, REAL);
