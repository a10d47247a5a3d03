import { AdapterError } from "../../src/backend/adapter-error.ts";

/** Advice for each kind of subscription error. The first match wins. */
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
  // twemproxy closes the connection when it receives an unknown command.
  [
    /closed/i,
    "If a proxy does not support SUBSCRIBE, pass { wakeups: false } to the adapter. Otherwise check maxclients",
  ],
  [/$/, "Check that Redis accepts another connection from this host (maxclients, URL, firewall)"],
];

/** Whether the server rejected the command. Redis errors start with a code, but Envoy's do not. */
export function isRefusal(error: unknown): boolean {
  return /^([A-Z]+|unsupported command) /.test(textOf(error));
}

/**
 * Builds the error that `listen` rejects with. It omits the client's error object, which may contain the password.
 *
 * @param failure The connection's last error, which explains a timeout.
 */
export function subscriptionError(error: unknown, failure?: unknown): Error {
  const causes = isRefusal(error) ? [error] : [error, failure];
  const text = causes.map(textOf).filter(Boolean).join(", ").replace(/\.$/, "");
  const hint = ADVICE.find(([pattern]) => pattern.test(text))?.[1];
  return new AdapterError(`${text}: pub/sub is unavailable, so waiters fall back to polling`, { hint });
}

function textOf(error: unknown): string {
  // When every address of a host fails, Node's error has a code but no message.
  const { message, code } = Object(error);
  return `${message || code || ""}`;
}
