import type { Clock, Timer } from "../api/clock.ts";
import { responseTimer } from "../core/limits.ts";
import type { Failure } from "../redis/failures.ts";
import { classify } from "../redis/failures.ts";
import type { Reply } from "../redis/reply.ts";

/** A server's reply, or why there is none. A vote that is still open has neither. */
export interface Vote<T = Reply> {
  answer?: T;
  failure?: Failure;
}

/** Rounds of requests to several servers, with common limits. */
export interface Rounds {
  /**
   * Calls `judge` after each vote, until it returns a verdict. Servers that do not reply within the limit count as
   * failed; then all votes are in, and `judge` has to decide. It may throw.
   */
  decide<T, V>(
    votes: readonly Promise<Vote<T>>[],
    judge: (votes: readonly Vote<T>[], open: number) => V,
  ): Promise<NonNullable<V>>;
  /** Rejects the current round, begins no other, and cancels the timers. */
  end(): void;
}

/** Sends a request. Never rejects. */
export async function vote<T>(request: () => Promise<T>): Promise<Vote<T>> {
  try {
    return { answer: await request() };
  } catch (thrown) {
    return { failure: classify(thrown) };
  }
}

/** Reserved for the verdict, before the limit of the whole command, in milliseconds. */
const VERDICT = 10;

/**
 * `limit`: the time of one server's reply, in milliseconds; one timer serves all, as the requests are sent together.
 * `total`: the time of all rounds.
 */
export function rounds(clock: Clock, limit: number, total: number = Infinity): Rounds {
  const until = clock.monotonic() + total - Math.min(VERDICT, total / 10);
  let timer: Pick<Timer, "cancel"> | undefined;
  let abandon: (() => void) | undefined;
  let ended = false;
  return {
    async decide(votes, judge) {
      try {
        return await new Promise((resolve, reject) => {
          abandon = () => reject(new Error("cancelled"));
          if (ended) return abandon();
          const seen: Vote<never>[] = votes.map(() => ({}));
          // Set to 0 by the verdict, so that later votes do not count.
          let open = votes.length;
          const look = () => {
            try {
              const verdict = judge(seen, open);
              if (verdict === undefined || verdict === null) return;
              resolve(verdict);
            } catch (error) {
              reject(error);
            }
            open = 0;
          };
          const room = Math.max(0, Math.min(limit, until - clock.monotonic()));
          timer = responseTimer(clock, room, () => {
            const late = classify(`did not respond within ${Math.round(room)} ms`);
            for (const [index, each] of seen.entries())
              if (!each.answer && !each.failure) seen[index] = { failure: late };
            open = 0;
            look();
          });
          const take = (index: number) => (settled: Vote<unknown>) => {
            if (!open) return;
            seen[index] = settled as Vote<never>;
            open--;
            look();
          };
          votes.forEach((each, index) => void each.then(take(index)));
        });
      } finally {
        timer?.cancel();
        abandon = undefined;
      }
    },
    end() {
      ended = true;
      // Make the error only if a round is under way: it costs a stack.
      abandon?.();
    },
  };
}

/** The replies that have one of these outcomes. */
export function answersOf(votes: readonly Vote[], ...outcomes: string[]): Reply[] {
  return votes.flatMap(({ answer }) => (answer && outcomes.includes(answer.outcome) ? [answer] : []));
}

export function failures(votes: readonly Vote<unknown>[]): number {
  return votes.filter(({ failure }) => failure).length;
}

/** The time that at least `count` servers have left. */
export function leftOf(answers: readonly { left: number }[], count: number): number {
  const lefts = answers.map(({ left }) => left).sort((a, b) => b - a || 0);
  return lefts[count - 1] ?? 0;
}

/** The most frequent value. */
export function most<T>(values: readonly T[]): { value: T | undefined; count: number } {
  const counts = new Map<T, number>();
  for (const each of values) counts.set(each, (counts.get(each) ?? 0) + 1);
  const [[value, count] = [undefined, 0]] = [...counts].sort(([, a], [, b]) => b - a);
  return { value, count };
}
