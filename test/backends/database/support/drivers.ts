// Lets other folders use the drivers that are installed in test/backends/database.
export { createClient as createLibsqlClient } from "@libsql/client";
export { neon, neonConfig } from "@neondatabase/serverless";
export { connect as connectTurso } from "@tursodatabase/serverless";
export { createClient as createTursoCompatClient } from "@tursodatabase/serverless/compat";
export { default as postgres3 } from "postgres3";
