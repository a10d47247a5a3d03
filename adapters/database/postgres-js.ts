// postgres.js 3 sends a transaction's statements also after its end. After a cut they run unguarded on the next
// connection, or end the process if there is none yet. Version 4 refuses them itself.
import { LockOptionsError } from "../../src/api/errors.ts";
import { ended } from "./connections.ts";

interface Statement extends PromiseLike<unknown> {
  /** Passes the statement to the connection. Each transaction, savepoint and file has its own. */
  handler: object;
  strings: string[];
  reject(error: Error): void;
}

/** Outlives its sockets, and serves one transaction after the other. */
interface Connection {
  execute(statement: Statement): unknown;
  /** Is set anew for each transaction, and cleared at its end or its cut. */
  reserved: unknown;
  [CHECKS]?: Checks;
}

/** For the handlers of guarded transactions: a function that returns the error of a statement that must not be sent. */
type Checks = WeakMap<object, (statement: Statement) => Error | undefined>;

/** A transaction, or a savepoint in it. */
interface Sql {
  (...template: unknown[]): Statement;
  unsafe(text: string, values?: [], options?: { onexecute(connection: Connection): boolean }): Statement;
  file(...args: unknown[]): Statement;
  savepoint(...args: unknown[]): Promise<unknown>;
}

const CHECKS: unique symbol = /* @__PURE__ */ Symbol("holdfast");
const END = /^(commit|rollback|prepare transaction ')$/;
const UNKNOWN = "transaction() cannot guard this version of postgres.js. Update to version 4, or use pg.";

/** Makes a transaction of postgres.js 3 refuse statements after its end, or after a cut. Leaves all others as they are. */
export async function confine(tx: unknown): Promise<void> {
  // Version 4 added `begin` to a transaction.
  if (!Object(tx).savepoint || Object(tx).begin) return;
  const connection = await connectionOf(tx as Sql);
  const checks = checksOf(connection);
  const { reserved } = connection;
  let end: Error | undefined;
  const refusal = () => end ?? (connection.reserved === reserved ? undefined : ended());

  function check(statement: Statement): Error | undefined {
    const { reject, strings } = statement;
    const refused = refusal();
    if (refused) return refused;
    if (END.test(`${strings[0]}`)) end = ended();
    statement.reject = (error) => {
      // The socket has failed, but not closed yet. After a rollback sent now, the connection would wait for ever for a reply.
      if (Object(error).syscall) end = error;
      reject(error);
    };
    return undefined;
  }

  function register(sql: Sql): Sql {
    const { file, savepoint } = sql;
    // Only reads the handler: postgres.js sends no statement that nobody awaits.
    checks.set(sql.unsafe("").handler, check);
    sql.file = (...args) => {
      const statement = file(...args);
      checks.set(statement.handler, check);
      return statement;
    };
    sql.savepoint = async (...args) => {
      const refused = refusal();
      if (refused) throw refused;
      if (Array.isArray(args[0])) return sql.savepoint((inner: Sql) => inner(...args));
      const callback = args.pop() as (inner: Sql) => unknown;
      return savepoint(...args, (inner: Sql) => callback(register(inner)));
    };
    return sql;
  }
  register(tx as Sql);
}

function connectionOf(sql: Sql): Promise<Connection> {
  return new Promise((resolve, reject) => {
    function onexecute(connection: Connection): boolean {
      resolve(connection);
      return true;
    }
    // An empty statement takes no snapshot, and the next one need not wait for its reply.
    sql.unsafe("", [], { onexecute }).then(() => reject(new LockOptionsError(UNKNOWN)), reject);
  });
}

function checksOf(connection: Connection): Checks {
  if (connection[CHECKS]) return connection[CHECKS];
  const checks: Checks = new WeakMap();
  const { execute } = connection;
  connection[CHECKS] = checks;
  connection.execute = (statement) => {
    const refused = checks.get(statement.handler)?.(statement);
    if (!refused) return execute(statement);
    statement.reject(refused);
    // Otherwise postgres.js takes the connection for busy.
    return true;
  };
  return checks;
}
