// A release that finds no lock only proves a loss if no other copy of it can have freed the lock. Adapters therefore report
// each copy that may have reached the backend. One too many only hides a loss, but one too few reports a false one.
//
// The first copy is reported as soon as it is sent, because a wrapper may repeat a command that has not settled.

import type { Transport } from "../../src/api/transport.ts";

/** Reports one copy of a command. Only a release has it, so other commands pay nothing for the counting. */
export type OnCopy = () => void;

/**
 * Counts a command whose client may resend it unseen. `watch` runs before it is sent, and returns a function that tells
 * whether anything has happened since that could have made the client do so.
 */
export async function countResends<T>(onCopy: OnCopy, watch: () => () => boolean, send: () => Promise<T>): Promise<T> {
  const mayHaveResent = watch();
  onCopy();
  try {
    return await send();
  } finally {
    if (mayHaveResent()) onCopy();
  }
}

/** Counts a command that is sent again after a refusal, such as NOSCRIPT. */
export class Copies {
  readonly #report: OnCopy;
  #sent = 0;
  #refused = 0;

  constructor(onCopy: OnCopy) {
    this.#report = onCopy;
  }

  /** A report cannot be taken back, so the next copy takes the place of a refused one. */
  readonly onCopy: OnCopy = () => {
    this.#sent++;
    if (this.#sent === 1 && this.#refused === 1) return;
    this.#report();
  };

  /** A refusal only clears a command that had one copy, because the backend may have executed an earlier one. */
  onRefusal(): void {
    this.#refused = this.#sent;
    this.#sent = 0;
  }
}

/**
 * Stops counting while the client may resend without our noticing, because our own copies alone would report false losses.
 * It asks for each release, since an application can wrap a method at any time.
 */
export function withCountingIf(canCount: () => boolean, transport: Transport): Transport {
  return {
    ...transport,
    eval: (script, keys, args, timeout, onCopy) =>
      transport.eval(script, keys, args, timeout, onCopy && canCount() ? onCopy : undefined),
  };
}

/**
 * Whether a method is still that of the client's class, and not one of a subclass, a wrapper or a mock, which may retry.
 * `definitions` is how many of the client's own classes define it.
 */
export function hasOriginalMethod(
  client: object,
  name: string,
  { definitions = 1 }: { definitions?: number } = {},
): boolean {
  const methods: unknown[] = [];
  for (let owner = Object.getPrototypeOf(client); owner; owner = Object.getPrototypeOf(owner)) {
    if (Object.hasOwn(owner, name)) methods.push(owner[name]);
  }
  return methods.length === definitions && methods[0] === Object(client)[name];
}
