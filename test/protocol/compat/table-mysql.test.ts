import { afterAll } from "vitest";
import { createPool } from "../../support/drivers/mysql.ts";
import { startMysql } from "../../support/servers/mysql.ts";
import { testRollingDeploy } from "./rolling-deploy.ts";

const server = await startMysql();
const pool = createPool(server.url);
afterAll(() => pool.end().finally(server.stop));

testRollingDeploy("MySQL", ({ createLocks, database }) => createLocks(database(pool)));
