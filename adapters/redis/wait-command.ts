// Asks a primary how many replicas have received a write, and rejects servers where the answer would mean nothing.
import { AdapterError } from "../../src/backend/adapter-error.ts";
import { permanentError, setupError } from "../support/errors.ts";

export type SendOnConnection = (args: string[]) => Promise<unknown>;

/** How long WAIT blocks its connection, in milliseconds. */
const WAIT_TIMEOUT = 500;

/**
 * WAIT only covers what its own connection wrote, and a repeated request writes nothing. PUBLISH counts as a write, and
 * reaches the replicas after everything that the primary has executed.
 */
const MARKER_WRITE = ["PUBLISH", "holdfast:replicas", ""];

const WAIT_IS_PROXIED = "a proxy sends WAIT over a different connection than the write, so it confirms nothing";
const CONNECT_DIRECTLY = 'Connect directly to a single primary or through Sentinel, or remove "replicas"';
const CHECK_REPLICAS =
  'Check that all replicas are connected and keeping up, including the old primary after a failover. Keep "replicas" at your number of replicas, because a lower one can admit a second holder';

/** The reply to HELLO is a list in RESP2 and a map in RESP3. */
function parseHello(hello: unknown): { id?: unknown; mode?: unknown; role?: unknown } {
  if (!Array.isArray(hello)) return Object(hello);
  return Object.fromEntries(hello.flatMap((name, index) => (index % 2 ? [] : [[name, hello[index + 1]]])));
}

/**
 * Throws unless the connection leads to a primary on which `waitForReplicas` works. Resolves to the connection's ID.
 */
export async function checkWaitSupport(send: SendOnConnection): Promise<unknown> {
  try {
    const [first, second] = await Promise.all([send(["HELLO"]), send(["HELLO"])]);
    const { id, mode, role } = parseHello(first);
    // A Cluster does not replicate PUBLISH.
    if (mode !== "standalone") {
      throw setupError(`"replicas" does not support a server in ${mode} mode`, CONNECT_DIRECTLY);
    }
    if (id === undefined || id !== parseHello(second).id) throw setupError(WAIT_IS_PROXIED, CONNECT_DIRECTLY);
    if (role !== "master") throw new Error("READONLY this server is a replica");

    await Promise.all([send(MARKER_WRITE), send(["WAIT", "0", "1"])]);
    return id;
  } catch (error) {
    const { message } = Object(error);
    if (!/^(NOPERM|ERR (?!max |.*(replica|slave) instance))/.test(message)) throw error;
    throw setupError(
      `"replicas" needs HELLO, PUBLISH and WAIT, but the server responded: ${message}`,
      `Grant this user +wait +publish &holdfast:*. ${CONNECT_DIRECTLY}`,
    );
  }
}

/** Resolves to the number of replicas that have received everything sent over the connection with this ID. */
export async function waitForReplicas(send: SendOnConnection, id: unknown, replicas: number): Promise<number> {
  const replies = [send(MARKER_WRITE), send(["WAIT", `${replicas}`, `${WAIT_TIMEOUT}`]), send(["HELLO"])];
  const [, count, hello] = await Promise.all(replies).catch((cause) => Promise.reject(unconfirmedError(cause)));
  if (parseHello(hello).id !== id) throw permanentError(WAIT_IS_PROXIED, CONNECT_DIRECTLY);
  return Number(count);
}

/** Wraps an error such as NOPERM, which would otherwise suggest that the request itself was not executed. */
export function unconfirmedError(cause: unknown): Error {
  return new AdapterError("the replicas could not confirm the request", { cause, hint: CHECK_REPLICAS });
}

export function tooFewReplicasError(count: number, wanted: number, hint: string = CHECK_REPLICAS): Error {
  const text = `only ${count} of ${wanted} required replicas confirmed the request within ${WAIT_TIMEOUT} ms`;
  return new AdapterError(text, { hint });
}
