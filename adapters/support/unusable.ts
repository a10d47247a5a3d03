/** Ends the refusal of what is not a client: a mock such as ioredis-mock lacks the commands that a lock takes. */
export const NO_MOCK = 'In tests, replace the mock with memory() from "holdfast/memory".';

/** Refuses a client that changes the names of keys. */
export const NO_PREFIX =
  'the client has a keyPrefix. Use a client without one and pass "prefix" to createLocks instead.';

/** The error of a client that cannot send before the program changes something: nothing was executed, and no retry helps. */
export function unusable(text: string, hint: string): Error {
  return Object.assign(new Error(text), { definitive: true, hint });
}

/** The error of a client that the adapter knows to be closed. */
export function closed(): Error {
  return unusable("the client is not connected", "Call connect(), or create a new client if this one was closed");
}

/** The error of a cluster that knows no nodes yet. */
export function unconnected(): Error {
  return unusable("the cluster is not connected yet", "Await connect() or wait for the ready event");
}

/** Replaces a client's own error by one of the above if it means the same. Returns any other error as it is. */
export function readRefusal(error: unknown): unknown {
  const { message } = Object(error);
  // node-redis and Valkey GLIDE say this. Other clients say that a connection is closed, which may pass.
  if (/the client is closed/i.test(message)) return closed();
  // ioredis says the first, Redis the second.
  if (/in subscriber mode|SUBSCRIBE .* allowed in this context/.test(message)) {
    return unusable("the client is in subscriber mode", "Use a separate client for pub/sub");
  }
  return error;
}
