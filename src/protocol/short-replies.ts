// The queue scripts shorten their two most common responses to a number.

/** Short for `freed`. */
export const SHORT_RELEASE = 1;

/** Whether a number is short for `granted`, with the full TTL. It is then the fencing token, a time in microseconds. */
export const isShortGrant = (reply: number): boolean => reply > 1e15;
