import { FailureError } from "../../src/backend/failures.ts";
import { classifyRedis } from "../../src/backend/redis-errors.ts";

/**
 * Returns the error for a command that may have run in an earlier request. A refusal must not hide that, or an acquisition
 * would get no cleanup. It keeps its advice, and whether it is retried.
 */
export function inDoubtError(error: unknown): unknown {
  const failure = classifyRedis(error);
  return failure.refused ? new FailureError({ ...failure, refused: false }) : error;
}
