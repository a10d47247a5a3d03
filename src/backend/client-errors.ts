// Recognizes the errors that any client can throw. When in doubt, an error is temporary, because a needless retry costs
// less than a call that fails during a restart.

/** What to do about an error, and whether waiting is pointless. */
interface Advice {
  hint: string;
  isPermanent: boolean;
}

/** How JavaScript engines and Node.js report a programming error. */
const MISUSE =
  /is not (a function|iterable|an object|a constructor)|(read|set|access) propert|must be (an? |of type)|Illegal invocation/;

/** Several clients run into a bug of their own while they handle a gateway's error page or a failover. */
const CLIENT_BUG: Advice = {
  hint: "The client failed, which an outage can also cause. If this persists, check its version, its options and its adapter",
  isPermanent: false,
};

const CHECK_CERTIFICATE = "Check the server's TLS certificate. To trust its CA in Node.js, set NODE_EXTRA_CA_CERTS";
const NO_TLS = "Enable TLS on the server, or connect without it";

/** Matches an error's code followed by its message. Only Deno, workerd and pg need the message. */
const CONNECTION_ERRORS: readonly (readonly [pattern: RegExp, hint: string, isPermanent: boolean])[] = [
  // Only specific codes, because Bun 1.3 reports a dropped handshake as UNKNOWN_CERTIFICATE_VERIFICATION_ERROR.
  [
    /^(CERT_HAS_EXPIRED|ERR_TLS_CERT_ALTNAME|(DEPTH_ZERO_)?SELF_SIGNED|UNABLE_TO_(GET_ISSUER|VERIFY))/,
    CHECK_CERTIFICATE,
    true,
  ],
  [/invalid peer certificate|certificate is not trusted/, CHECK_CERTIFICATE, true],
  [/server does not support SSL/, NO_TLS, true],
  // An overloaded server or proxy may also send its error in plain text.
  [/^ERR_SSL_(WRONG_VERSION_NUMBER|PACKET_LENGTH_TOO_LONG) /, NO_TLS, false],
  [
    /^ERR_SSL_\w*(UNSUPPORTED_PROTOCOL|PROTOCOL_VERSION) /,
    "Use a TLS version that the client and server both support",
    true,
  ],
  [/^ERR_(INVALID_URL|SOCKET_BAD_PORT) /, "Check the URL", true],
];

/** Whether the JavaScript engine or Node.js rejected a call as a programming error. */
export function isMisuse(thrown: unknown): boolean {
  const { name, code, message } = Object(thrown);
  return name === "ReferenceError" || (name === "TypeError" && (MISUSE.test(message) || /^ERR_INVALID_ARG/.test(code)));
}

/** Returns the advice for an error or for one of its causes. */
export function clientAdvice(thrown: unknown): Advice | undefined {
  try {
    if (isMisuse(thrown)) return CLIENT_BUG;

    for (let error = thrown, depth = 0; error && depth < 4; depth++) {
      // Neon's driver has `sourceError` instead of `cause`.
      const { code, message, cause, sourceError, errors } = Object(error);
      const known = CONNECTION_ERRORS.find(([pattern]) => pattern.test(`${code} ${message}`));
      if (known) return { hint: known[1], isPermanent: known[2] };
      error = cause ?? sourceError ?? errors?.[0];
    }
  } catch {
    // The error has a getter that throws, or a property that cannot be converted to a string.
  }
  return undefined;
}
