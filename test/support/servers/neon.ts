// Emulates the HTTP endpoint of Neon on a PostgreSQL server.
import type { Pool, PoolClient } from "pg";

interface Statement {
  query: string;
  params: unknown[];
}

const AS_TEXT = { getTypeParser: () => (text: string) => text };

/** Responds as Neon's endpoint does. Each request is one statement or one transaction. */
export async function respondAsNeon(pool: Pool, body: string): Promise<Response> {
  const request: Statement & { queries?: Statement[] } = JSON.parse(body);
  let connection: PoolClient | undefined;
  const run = ({ query: text, params: values }: Statement) =>
    connection?.query({ text, values, rowMode: "array", types: AS_TEXT, queryMode: "extended" } as never);
  try {
    connection = await pool.connect();
    if (!request.queries) return Response.json(await run(request));
    await connection.query("BEGIN");
    const results: unknown[] = [];
    for (const statement of request.queries) results.push(await run(statement));
    return Response.json({ results });
  } catch (error) {
    return Response.json({ ...Object(error), message: Object(error).message }, { status: 400 });
  } finally {
    if (request.queries) await connection?.query("COMMIT");
    connection?.release();
  }
}
