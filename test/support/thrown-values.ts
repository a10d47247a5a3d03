function createCyclicError(): Error {
  const error = new Error("failed");
  return Object.assign(error, { cause: error });
}

/** Values that an application may throw, and that fail a careless conversion to a string. */
export const UNPRINTABLE_VALUES: Record<string, unknown> = {
  "an object without a prototype": Object.assign(Object.create(null), { status: 404 }),
  "a parsed response with a toString field": JSON.parse('{ "toString": "failed" }'),
  "a symbol": Symbol("failed"),
  "an error with a symbol as its code": Object.assign(new Error("failed"), { code: Symbol("failed") }),
  "an error that is its own cause": createCyclicError(),
};
