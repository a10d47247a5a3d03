// A mock Turso server on a real SQLite file. It serves statements through Hrana over HTTP, and the WAL frames that
// embedded replicas pull. It runs in its own thread because libSQL blocks the event loop during a request.
// If the thread has the environment variable TURSO_MOCK_TOKEN, every request needs that token.
import { readFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { DatabaseSync } from "node:sqlite";
import { text } from "node:stream/consumers";
import { parentPort, workerData } from "node:worker_threads";

interface Statement {
  sql: string;
  args?: { value: string }[] | null;
}
interface Batch {
  steps: { condition?: { type: string; step: number } | null; stmt: Statement }[];
}
interface Operation {
  type: string;
  sql: string;
  stmt: Statement;
  batch: Batch;
}

const WAL_HEADER = 32;
const WAL_FRAME = 24 + 4096;

const file: string = workerData;
const db = new DatabaseSync(file);
db.exec(
  "PRAGMA journal_mode = WAL; PRAGMA wal_autocheckpoint = 0; CREATE TABLE app (id); PRAGMA wal_checkpoint(TRUNCATE)",
);
const snapshot = readFileSync(file);

const columnsOf = (sql: string) =>
  db
    .prepare(sql)
    .columns()
    .map(({ name }) => ({ name, decltype: null }));
const errorOf = (error: unknown) => ({ message: `SQLite error: ${Object(error).message}`, code: "SQLITE_UNKNOWN" });

function execute({ sql, args }: Statement) {
  const cols = columnsOf(sql);
  const statement = db.prepare(sql);
  statement.setReadBigInts(true);
  const rows = statement
    .all(...(args ?? []).map(({ value }) => value))
    .map((row) =>
      Object.values(row).map((value) =>
        value === null ? { type: "null" } : { type: typeof value === "bigint" ? "integer" : "text", value: `${value}` },
      ),
    );
  return { cols, rows, affected_row_count: 0, last_insert_rowid: null };
}

function runBatch({ steps }: Batch) {
  const results: (ReturnType<typeof execute> | null)[] = steps.map(() => null);
  const errors: (object | null)[] = steps.map(() => null);
  for (const [index, { condition, stmt }] of steps.entries()) {
    try {
      if (condition?.type !== "ok" || results[condition.step]) results[index] = execute(stmt);
    } catch (error) {
      errors[index] = errorOf(error);
    }
  }
  return { step_results: results, step_errors: errors };
}

function perform({ type, sql, stmt, batch }: Operation): object {
  try {
    let response: object = { is_autocommit: !db.isTransaction };
    if (type === "execute") response = { result: execute(stmt) };
    if (type === "batch") response = { result: runBatch(batch) };
    if (type === "describe")
      response = { result: { params: [], cols: columnsOf(sql), is_explain: false, is_readonly: false } };
    return { type: "ok", response: { type, ...response } };
  } catch (error) {
    return { type: "error", error: errorOf(error) };
  }
}

function cursorOver(batch: Batch): object[] {
  const { step_results, step_errors } = runBatch(batch);
  return step_results.flatMap((result, step): object[] =>
    result
      ? [
          { type: "step_begin", step, cols: result.cols },
          ...result.rows.map((row) => ({ type: "row", row })),
          { type: "step_end", affected_row_count: 0, last_insert_rowid: null },
        ]
      : [{ type: "step_error", step, error: step_errors[step] }],
  );
}

const server = createServer({ keepAliveTimeout: 60_000 }, async (request, response) => {
  const sent = await text(request).catch(() => undefined);
  if (sent === undefined) return response.destroy();
  const token = process.env.TURSO_MOCK_TOKEN;
  if (token && request.headers.authorization !== `Bearer ${token}`)
    return response.writeHead(401).end('{"error":"Unauthorized"}');
  const body = JSON.parse(sent || "{}");
  const json = (...lines: object[]) => response.end(lines.map((line) => `${JSON.stringify(line)}\n`).join(""));
  const stream = () => ({ baton: db.isTransaction ? "open" : null, base_url: null });
  const [, route, kind, ...range] = (request.url ?? "").split("/");
  if (route === "info") return json({ current_generation: 1 });
  if (route === "export") return response.end(snapshot);
  if (route === "sync") {
    const frames = readFileSync(`${file}-wal`).subarray(...range.map((frame) => WAL_HEADER + (+frame - 1) * WAL_FRAME));
    if (frames.length) return response.end(frames);
    response.statusCode = 400;
    return json({ generation: 1 });
  }
  if (kind === "cursor") {
    const entries = cursorOver(body.batch);
    return json(stream(), ...entries);
  }
  const results = body.requests.map(perform);
  return json({ ...stream(), results });
});
server.listen(0, "127.0.0.1", () => parentPort?.postMessage((server.address() as AddressInfo).port));
