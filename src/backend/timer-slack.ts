/** In milliseconds. */
export const MAX_TIMER_SLACK = 25;

/** How much earlier than `ms` the timer of a multi-key lock may fire, to stay in step with the call's other locks. */
export function timerSlack(ms: number): number {
  return Math.min(MAX_TIMER_SLACK, ms / 10);
}
