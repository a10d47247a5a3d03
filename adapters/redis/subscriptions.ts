import type { Wakeups } from "../../src/api/transport.ts";
import { type CreateSubscriber, subscriptionsOf } from "../support/subscriptions.ts";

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

export function redisSubscriptions(client: object, connect: CreateSubscriber): Wakeups {
  return subscriptionsOf(client, connect, {
    // Redis errors start with a code, but Envoy's do not.
    isRefusal: (text) => /^([A-Z]+|unsupported command) /.test(text),
    hintFor: (text) => ADVICE.find(([pattern]) => pattern.test(text))?.[1],
  });
}
