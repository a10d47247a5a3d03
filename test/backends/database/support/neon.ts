import * as newest from "@neondatabase/serverless";
import type { Pool } from "pg";

interface Statement {
  query: string;
  params: unknown[];
}

const AS_TEXT = { getTypeParser: () => (text: string) => text };

/** Neon's HTTP driver, with `pool` in place of Neon's endpoint. Each request is one statement or one transaction. */
export function neonOver(
  pool: Pool,
  options: object = {},
  { neon, neonConfig }: typeof newest = newest,
): newest.NeonQueryFunction<false, false> {
  neonConfig.fetchFunction = async (_: string, { body }: { body: string }) => {
    const request: Statement & { queries?: Statement[] } = JSON.parse(body);
    const connection = await pool.connect();
    const run = ({ query: text, params: values }: Statement) =>
      connection.query({ text, values, rowMode: "array", types: AS_TEXT, queryMode: "extended" } as never);
    try {
      if (!request.queries) return Response.json(await run(request));
      await connection.query("BEGIN");
      const results: unknown[] = [];
      for (const statement of request.queries) results.push(await run(statement));
      return Response.json({ results });
    } catch (error) {
      return Response.json({ ...Object(error), message: Object(error).message }, { status: 400 });
    } finally {
      if (request.queries) await connection.query("COMMIT");
      connection.release();
    }
  };
  return neon("postgres://user@neon.invalid/database", options);
}
