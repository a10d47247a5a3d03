// The release of a lock on a single server, whose script also stores a result.
import { AdapterError } from "../backend/adapter-error.ts";
import { classifyForTransport } from "../backend/backend-error.ts";
import { classify, type Failure, redactedFailureError } from "../backend/failures.ts";
import type { ScriptRunner } from "../backend/script-runner.ts";
import type { ReleaseCommand, ReleaseReply, ResultToStore } from "../backend/store.ts";
import type { FlightScript } from "../protocol/all.ts";
import { RESULT_PREFIX } from "../protocol/keys.ts";
import { appendResult } from "../protocol/signatures.ts";

interface Refused {
  refusal: Failure;
  /** A script that cannot store a result deletes the previous one, but a request that is refused as a whole leaves it. */
  hasDeletedPrevious: boolean;
}

/** If the backend refuses the result, this stores its replacement, or else nothing. */
export async function releaseWithResult(
  runner: ScriptRunner<FlightScript>,
  command: ReleaseCommand,
  result: ResultToStore,
): Promise<ReleaseReply> {
  const first = await sendWithResult(runner, command, result);
  if (!("refusal" in first)) return first;

  const second = result.instead ? await sendWithResult(runner, command, result.instead) : first;
  const reply = "refusal" in second ? await releaseWithoutResult(runner, command, result, second) : second;
  result.refused?.(first.refusal);
  return reply;
}

async function releaseWithoutResult(
  runner: ScriptRunner<FlightScript>,
  { send, name, keys, args }: ReleaseCommand,
  result: ResultToStore,
  { refusal, hasDeletedPrevious }: Refused,
): Promise<ReleaseReply> {
  let mayHaveReleased = true;
  try {
    return await runner.run(send, name, keys, args);
  } catch (thrown) {
    // This is refused too if Redis rejected the script rather than the result. Another script may then store it.
    mayHaveReleased = !classify(thrown).refused;
    throw thrown;
  } finally {
    if (mayHaveReleased && !hasDeletedPrevious) result.leftPrevious?.(refusal);
  }
}

async function sendWithResult(
  runner: ScriptRunner<FlightScript>,
  { name, keys, args, send }: ReleaseCommand,
  { value, ttl }: ResultToStore,
): Promise<ReleaseReply | Refused> {
  // A single-flight call is never shared, and a quorum stores its result separately.
  const script = name === "queue-release" ? "result-queue-release" : "result-release";
  const [lock] = keys;
  const allArgs = appendResult(args, { resultTtl: ttl, result: value });

  let hasDeletedPrevious = false;
  try {
    const { outcome, ...reply } = await runner.run(send, script, [...keys, RESULT_PREFIX + lock], allArgs);
    if (outcome !== "refused") return { ...reply, outcome };

    hasDeletedPrevious = true;
    throw new AdapterError(`${reply.reason}`, { definitive: true });
  } catch (thrown) {
    const error = redactedFailureError(classifyForTransport(runner.transport, thrown), value);
    const refusal = classify(error);
    if (!refusal.refused || refusal.retryable) throw error;
    return { refusal, hasDeletedPrevious };
  }
}
