/** Like `Promise.all`, but only rejects once all have settled, because a call must not end with requests in flight. */
export async function settleAll<T>(requests: readonly Promise<T>[]): Promise<T[]> {
  await Promise.allSettled(requests);
  return Promise.all(requests);
}
