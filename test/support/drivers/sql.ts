// The other SQL drivers that are installed in test/adapters/database. An area that imports this file must list that
// folder. Each path is the file that the package's `exports` give to an `import` in Node.js.

// @ts-expect-error The declarations are in another folder of the package.
import untypedPostgres3 from "../../adapters/database/node_modules/postgres3/src/index.js";
import type Postgres3 from "../../adapters/database/node_modules/postgres3/types/index.js";

export { createClient as createLibsqlClient } from "../../adapters/database/node_modules/@libsql/client/lib-esm/node.js";
export { neon, neonConfig } from "../../adapters/database/node_modules/@neondatabase/serverless/index.mjs";
export { createClient as createTursoCompatClient } from "../../adapters/database/node_modules/@tursodatabase/serverless/dist/compat/index.js";
export { connect as connectTurso } from "../../adapters/database/node_modules/@tursodatabase/serverless/dist/index.js";

export const postgres3: typeof Postgres3 = untypedPostgres3;
