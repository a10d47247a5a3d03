/** Encodes a lock's key for its row, because PostgreSQL cannot store NUL in a text column. */
export const rowKeyOf = (lock: string): string => lock.replace(/[%\0]/g, encodeURIComponent);
export const lockKeyOf = (rowKey: string): string => rowKey.replace(/%(25|00)/g, decodeURIComponent);
