// The release of a lock on a single server, whose script also stores a result.
import { AdapterError } from "../backend/adapter-error.ts";
import { classifyForTransport } from "../backend/backend-error.ts";
import { classify, type Failure, redactedFailureError } from "../backend/failures.ts";
import type { Runner } from "../backend/runner.ts";
import type { ReleaseCommand, ReleaseReply, ResultToStore } from "../backend/store.ts";
import type { FlightScript } from "../protocol/all.ts";
import { RESULT_PREFIX } from "../protocol/keys.ts";
import { appendResult } from "../protocol/signatures.ts";

/** If the backend refuses the result, this stores its replacement, or else nothing. */
export async function releaseWithResult(
  runner: Runner<FlightScript>,
  command: ReleaseCommand,
  result: ResultToStore,
): Promise<ReleaseReply> {
  let refusal: Failure | undefined;
  const recordRefusal = (thrown: unknown): undefined => {
    const failure = classify(thrown);
    if (!failure.refused || failure.retryable) throw thrown;
    refusal ??= failure;
  };

  let reply = await sendWithResult(runner, command, result).catch(recordRefusal);
  if (result.instead) reply ??= await sendWithResult(runner, command, result.instead).catch(recordRefusal);
  // This fails too if Redis rejected the script rather than the result. Another script may then store it.
  reply ??= await runner.run(command.send, command.name, command.keys, command.args);

  if (refusal) result.refused?.(refusal);
  return reply;
}

async function sendWithResult(
  runner: Runner<FlightScript>,
  { name, keys, args, send }: ReleaseCommand,
  { value, ttl }: ResultToStore,
): Promise<ReleaseReply> {
  // A single-flight call is never shared, and a quorum stores its result separately.
  const script = name === "queue-release" ? "result-queue-release" : "result-release";
  const [lock] = keys;
  const allArgs = appendResult(args, { resultTtl: ttl, result: value });

  try {
    const { outcome, ...reply } = await runner.run(send, script, [...keys, RESULT_PREFIX + lock], allArgs);
    if (outcome === "refused") throw new AdapterError(`${reply.reason}`, { definitive: true });
    return { ...reply, outcome };
  } catch (thrown) {
    throw redactedFailureError(classifyForTransport(runner.transport, thrown), value);
  }
}
