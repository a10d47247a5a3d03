// Recognizes what a callback returns or throws. It goes by shape, because the value may come from a polyfill, a
// transpiler or another realm.

/** Where HTTP clients and frameworks put a response on their errors. */
const RESPONSE_PROPERTIES = ["response", "res", "cause"];

/** Strict proxies throw when an unknown property is read, so this asks first. A getter must not fail finished work. */
function readIfPresent(value: unknown, name: PropertyKey): unknown {
  if (typeof value !== "object" || value === null) return undefined;

  try {
    return name in value ? (value as Record<PropertyKey, unknown>)[name] : undefined;
  } catch {
    return undefined;
  }
}

export function hasMethod(value: unknown, name: PropertyKey): boolean {
  return typeof readIfPresent(value, name) === "function";
}

/** Names a value whose work only starts once it is consumed. A promise is awaited, and a Subject is already running. */
export function lazyKindOf(value: unknown): string | undefined {
  if (hasMethod(value, "then")) return undefined;
  if (hasMethod(value, "next")) return isGenerator(value) ? "a generator" : undefined;
  return hasMethod(value, "subscribe") && hasMethod(value, "pipe") ? "an Observable" : undefined;
}

/** Other iterators, such as that of an array, have no `throw`. */
function isGenerator(value: unknown): boolean {
  const isIterable = hasMethod(value, Symbol.iterator) || hasMethod(value, Symbol.asyncIterator);
  return isIterable && hasMethod(value, "throw");
}

export function isResponse(value: unknown): value is Response {
  return hasMethod(value, "arrayBuffer") && typeof readIfPresent(value, "status") === "number";
}

function hasUnreadBody(response: Response): boolean {
  return !!readIfPresent(response, "body") && !readIfPresent(response, "bodyUsed");
}

export function isEventStream(value: unknown): value is Response {
  if (!isResponse(value)) return false;
  // A test's stub of a response may have no headers.
  if (!hasMethod(value.headers, "get")) return false;

  // The type comes first, because @hono/node-server before 2.0.3 forgets changed headers once the body is accessed.
  return /^text\/event-stream/i.test(value.headers.get("content-type") ?? "") && hasUnreadBody(value);
}

/** Never throws, because that would prevent the release. */
export function carriesUnreadResponse(thrown: unknown): boolean {
  const candidates = [thrown, ...RESPONSE_PROPERTIES.map((name) => readIfPresent(thrown, name))];
  return candidates.some((value) => isResponse(value) && hasUnreadBody(value));
}
