// Recognizes the errors that any client can throw and that waiting does not fix. When in doubt, an error is temporary,
// because a needless retry costs less than a call that fails during a restart.

/** How JavaScript engines and Node.js report a programming error. */
const MISUSE =
  /is not (a function|iterable|an object|a constructor)|(read|set|access) propert|must be (an? |of type)|Illegal invocation/;

/** `fetch` reports network failures as a `TypeError` too, which each runtime words differently. */
const NETWORK = /fetch|network|connect|socket|request|stream|load failed|terminated|time.?out|timed out/i;

const UNTRUSTED = "Check the server's TLS certificate. To trust its CA in Node.js, set NODE_EXTRA_CA_CERTS";
const NO_TLS = "Enable TLS on the server, or connect without it";

/** Matches an error's code followed by its message. Only Deno, workerd and pg need the message. */
const CONNECTION_ERRORS: readonly (readonly [pattern: RegExp, hint: string])[] = [
  [/^(\w+_)?CERT(IFICATE)?[_ ]|^UNABLE_TO_(GET_ISSUER|VERIFY)|^INVALID_CA /, UNTRUSTED],
  [/invalid peer certificate|certificate is not trusted/, UNTRUSTED],
  [/^ERR_SSL_(WRONG_VERSION_NUMBER|PACKET_LENGTH_TOO_LONG) |server does not support SSL/, NO_TLS],
  [/^ERR_SSL_\w*(UNSUPPORTED_PROTOCOL|PROTOCOL_VERSION) /, "Use a TLS version that the client and server both support"],
  [/^ERR_(INVALID_URL|SOCKET_BAD_PORT) /, "Check the URL"],
];

/** Whether the JavaScript engine or Node.js rejected a call as a programming error. */
export function isMisuse(thrown: unknown): boolean {
  const { name, code, message } = Object(thrown);
  return name === "ReferenceError" || (name === "TypeError" && (MISUSE.test(message) || /^ERR_INVALID_ARG/.test(code)));
}

function isClientBug(thrown: unknown): boolean {
  const { name, code, cause, message } = Object(thrown);
  // @upstash/redis throws this when a pipelined request is aborted or a gateway responds to it.
  if (/\.map is not a function/.test(message)) return false;
  return isMisuse(thrown) || (name === "TypeError" && !code && !cause && !NETWORK.test(message));
}

/** Returns what to do about an error if it is permanent, or if one of its causes is. */
export function permanentAdvice(thrown: unknown): string | undefined {
  try {
    if (isClientBug(thrown)) return "The client rejected the call. Check its version, its options and its adapter";
    for (let error = thrown, depth = 0; error && depth < 4; depth++) {
      // Neon's driver has `sourceError` instead of `cause`.
      const { code, message, cause, sourceError, errors } = Object(error);
      const known = CONNECTION_ERRORS.find(([pattern]) => pattern.test(`${code} ${message}`));
      if (known) return known[1];
      error = cause ?? sourceError ?? errors?.[0];
    }
  } catch {
    // The error has a getter that throws, or a property that cannot be converted to a string.
  }
  return undefined;
}
