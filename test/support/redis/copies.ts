import type { Transport } from "../../../src/index.ts";

const ignore = () => {};

/** Returns how often it has been executed with its key. */
export const COUNT_EXECUTIONS = "local n = redis.call('INCR', KEYS[1]) redis.call('PEXPIRE', KEYS[1], 60000) return n";

/** Resolves to how many copies the adapter has reported by the time the command settles, even if it rejects. */
export async function countCopies(send: (onCopy: () => void) => Promise<unknown> | undefined): Promise<number> {
  let copies = 0;
  await send(() => copies++)?.catch(ignore);
  return copies;
}

/** Sends `COUNT_EXECUTIONS`. `executions` is undefined if it fails. */
export async function sendCounted(
  transport: Transport,
  key: string = crypto.randomUUID(),
): Promise<{ copies: number; executions: unknown }> {
  let copies = 0;
  const executions = await transport.eval(COUNT_EXECUTIONS, [key], [], 20_000, () => copies++).catch(ignore);
  return { copies, executions };
}
