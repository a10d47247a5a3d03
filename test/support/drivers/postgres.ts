import { Pool } from "pg";

/** A pool that ignores the errors of idle connections, because tests stop its server. */
export const poolAt = (connectionString: string, max = 10): Pool =>
  new Pool({ connectionString, max }).on("error", () => {});
