// mysql2, which is installed in test/adapters/database. An area that imports this file must list that folder.
export {
  createConnection,
  createPool,
  type Pool,
  type PoolOptions,
} from "../../adapters/database/node_modules/mysql2/promise.js";
