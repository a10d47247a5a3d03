/** Advice for a client that gets no messages, by its error. The first match counts. */
const ADVICE: readonly (readonly [pattern: RegExp, hint: string])[] = [
  [
    /^(NOAUTH|WRONGPASS)/,
    "Pub/sub needs a new connection, but Redis no longer accepts this client's password. Recreate the client with the new password",
  ],
  [/^NOPERM/, "Grant this user the ACL permissions +publish +subscribe +unsubscribe &holdfast:*"],
  [/max .*(clients|connections)/, "Close some connections or raise maxclients"],
  [
    /(unknown|unsupported) command/i,
    "This server or proxy does not support SUBSCRIBE. Pass { wakeups: false } to the adapter",
  ],
  // twemproxy closes the connection at a command that it does not know.
  [
    /closed/i,
    "If a proxy does not support SUBSCRIBE, pass { wakeups: false } to the adapter. Otherwise check maxclients",
  ],
  [/$/, "Check that Redis accepts another connection from this host (maxclients, URL, firewall)"],
];

/** Whether Redis itself refused: its errors begin with a code. Envoy's do not. */
export function isRefusal(error: unknown): boolean {
  return /^([A-Z]+|unsupported command) /.test(textOf(error));
}

/**
 * The error of a `listen`. Leaves out the client's own error, which may contain the password.
 *
 * @param failure The connection's last error, for a listener that only timed out.
 */
export function subscriptionError(error: unknown, failure?: unknown): Error {
  const told = isRefusal(error) ? [error] : [error, failure];
  const text = told.map(textOf).filter(Boolean).join(", ").replace(/\.$/, "");
  const hint = ADVICE.find(([pattern]) => pattern.test(text))?.[1];
  return Object.assign(new Error(`${text}: pub/sub is unavailable, so waiters fall back to polling`), { hint });
}

function textOf(error: unknown): string {
  // Node's error for several addresses has a code, and no message.
  const { message, code } = Object(error);
  return `${message || code || ""}`;
}
