/**
 * Test runners and Fastify's `onReady` take a shorter length as a request for a `done` callback, and then reject or
 * ignore the promise that a wrapper returns.
 */
const SHORTEST_KEPT_LENGTH = 3;

/**
 * Gives an async wrapper the `length` of `fn`, because BullMQ only passes its signal to a function with three
 * parameters, and Express recognizes an error handler by its four.
 */
export function withLengthOf<Wrapper>({ length }: { length: number }, wrapper: Wrapper): Wrapper {
  if (length < SHORTEST_KEPT_LENGTH) return wrapper;
  return Object.defineProperty(wrapper, "length", { value: length });
}
