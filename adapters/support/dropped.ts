// Recognizes a connection that was open and then dropped. Each pattern is anchored, because a server's own error can
// quote a network error.

/** The codes of Node.js, undici, Bun, postgres.js and mysql2, then those with which a server ends an idle session. */
const CODES =
  /^(ECONNRESET|EPIPE|UND_ERR_SOCKET|ConnectionClosed|ERR_(REDIS|POSTGRES)_CONNECTION_CLOSED|CONNECTION_CLOSED|PROTOCOL_CONNECTION_LOST|57P0[15]|ER_CLIENT_INTERACTION_TIMEOUT)$/;

/** The messages of clients that have no code for it. */
const MESSAGES: readonly RegExp[] = [
  // ioredis, node-redis and pg.
  /^(Connection is closed|Socket closed unexpectedly|Disconnects client|Connection terminated unexpectedly)/,
  // MongoDB, which also fails the commands that were waiting for a connection.
  /^(connection \S+ to \S+ closed$|(Connection pool .* was cleared .*)?(read|write) E(CONNRESET|PIPE))/,
  // Valkey GLIDE.
  /^Received connection error `(Connection reset|Broken pipe|unexpected end of file)/i,
  // Deno.
  /^error (sending request.*(connection closed|end of file)|reading a body)/s,
  /^(error sending request.*)?(Connection reset by peer|Broken pipe) \(os error/s,
  // Turso drops an idle stream.
  /^(\w+: )?((HTTP error! status:|Server returned HTTP status) 4(04|10)|The stream has expired)/,
];

/** From runtimes and `fetch` wrappers that give no cause, and so do not tell a dropped connection from a refused one. */
const UNEXPLAINED = /^(Network connection lost|fetch failed|Failed to fetch|Load failed|NetworkError when attempting)/;

/** Whether this error or one of its causes reports a dropped connection. */
export function isDropped(error: unknown, depth = 3): boolean {
  // Neon's driver has `sourceError` instead of `cause`.
  const { code, message, sourceError, cause = sourceError } = Object(error);
  if (typeof code === "string" && CODES.test(code)) return true;
  // A client that times out closes the connection itself, and may give that as the cause.
  if (typeof message !== "string" || /time(d )?out/i.test(message)) return false;
  if (MESSAGES.some((pattern) => pattern.test(message))) return true;
  return cause ? depth > 0 && isDropped(cause, depth - 1) : UNEXPLAINED.test(message);
}
