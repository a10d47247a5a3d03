import { judgeRelease, withReceiptKey } from "../backend/receipt.ts";
import { lacksPermission } from "../backend/redis-errors.ts";
import type { Reply } from "../backend/reply.ts";
import type { ScriptRunner } from "../backend/script-runner.ts";
import type { Receipt, ReleaseOutcome, ReleaseRequest, SendRequest } from "../backend/store.ts";
import { queueKeysOf, sharedKeysOf } from "../protocol/keys.ts";
import { listArguments } from "../protocol/signatures.ts";
import { idOf, termsOf } from "../protocol/token.ts";
import type { Channels } from "./channel.ts";
import { LocalQueues } from "./local-queues.ts";
import type { QueueEntry } from "./queue-entry.ts";

/** How long all callers bypass the queue after Redis denies a permission that it needs, in milliseconds. */
const BYPASS_DURATION = 1000;

/**
 * The head start of a waiter that gets the lock from a release in the same process. Its grant passes through several
 * promises before its callback runs, and a timer would take far longer. The exact number only affects latency.
 */
const HANDOVER_MICROTASKS = 10;

/** The state shared by all waiters of one `createLocks` instance, and the release that hands them the lock. */
export class Queues {
  readonly runner: ScriptRunner;
  readonly #channels: Channels;
  /** The entries of all waiters. Only set if callers can wake each other (`sharesProcess`). */
  #localQueues: LocalQueues | undefined;
  /** On the monotonic clock. */
  #bypassedUntil: number | undefined;

  constructor(runner: ScriptRunner, channels: Channels) {
    this.runner = runner;
    this.#channels = channels;
  }

  get arePermitted(): boolean {
    return this.#bypassedUntil === undefined || this.runner.clock.monotonic() >= this.#bypassedUntil;
  }

  /** Bypasses the queue for a while if Redis denied a permission that it needs. Rethrows any other error. */
  bypassOrRethrow(thrown: unknown): void {
    if (!lacksPermission(thrown)) throw thrown;
    this.#bypassedUntil = this.runner.clock.monotonic() + BYPASS_DURATION;
  }

  /** Returns the local queues through which a new entry is notified. */
  localQueues(): LocalQueues {
    if (this.#localQueues) return this.#localQueues;

    const { clock, transport } = this.runner;
    const localQueues = new LocalQueues(
      this.#channels,
      `holdfast:${btoa(String.fromCharCode(...clock.randomBytes(15)))}`,
    );
    if (transport.sharesProcess) this.#localQueues = localQueues;
    return localQueues;
  }

  /** Releases a lock or removes a queue entry. A released lock is handed to the first waiter. */
  async release(request: ReleaseRequest, receipt: Receipt | undefined, send: SendRequest): Promise<ReleaseOutcome> {
    const { keys, token, settings } = request.claim;
    const { address = this.#localQueues?.address ?? idOf(token), purpose } = request;
    const { runner } = this;
    const { recordTtl } = settings;
    const keepFor = request.keepFor?.() ?? 0;
    const values = { token, keepFor, recordTtl, address, receiptMode: receipt?.mode };

    if (termsOf(token).isShared) {
      const allKeys = withReceiptKey(sharedKeysOf(keys), receipt);
      const answer = await runner.script(send, "shared-release", allKeys, { ...values, forced: purpose === "force" });
      if (answer.outcome === "freed") this.#localQueues?.onReleased(keys.lock);
      return judgeRelease(runner.clock, answer, receipt);
    }

    const next = this.#localQueues?.firstExclusive(keys.lock);
    const args = listArguments("queue-release", {
      ...values,
      nextToken: next?.token,
      nextTtl: next?.caller.settings.ttl,
    });
    const allKeys = withReceiptKey(queueKeysOf(keys), receipt);
    const answer = await runner.release(request, { name: "queue-release", keys: allKeys, args, send });
    if (answer.outcome === "freed") this.#localQueues?.onReleased(keys.lock);

    if (next && answer.outcome === "granted") {
      this.#handOver(next, answer, settings.commandTimeout);
      // Let the new holder run first. The releasing caller often sends another request next, which would delay it.
      for (let turn = 0; turn < HANDOVER_MICROTASKS; turn++) await undefined;
    }

    // With `fence: false`, the token may never have been in the record.
    if (answer.outcome === "unrecorded" && !settings.fence) answer.outcome = "gone";
    return judgeRelease(runner.clock, answer, receipt);
  }

  /** Passes the grant in the response to a release on to a waiter in this process. */
  #handOver(next: QueueEntry, grant: Reply, commandTimeout: number): void {
    // The lease would count from when the release was sent. After a late response, the waiter gets more by asking.
    const isTimely = this.runner.clock.monotonic() - grant.mono <= commandTimeout;
    if (isTimely) next.grant = grant;

    next.wasNotified = true;
    next.caller.wake();
  }
}
