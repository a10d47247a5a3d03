// This folder chooses the scripts for a single backend, and has the wait queue and its notifications.
import type { Clock } from "../api/clock.ts";
import type { LockEvent } from "../api/events.ts";
import type { Transport } from "../api/transport.ts";
import { judgeRelease, sendWithReceipt, withReceiptKey } from "../backend/receipt.ts";
import { isSlotMoving } from "../backend/redis-errors.ts";
import type { Reply } from "../backend/reply.ts";
import { malformedReplyError } from "../backend/reply.ts";
import { ScriptRunner } from "../backend/script-runner.ts";
import type {
  AcquireStrategy,
  Attempt,
  AttemptRequest,
  Caller,
  Claim,
  ExtendReply,
  ExtendRequest,
  ForceOutcome,
  HolderCheck,
  LockStore,
  LockTarget,
  QueryReply,
  Receipt,
  ReleaseOutcome,
  ReleaseRequest,
  SendRequest,
} from "../backend/store.ts";
import { CORE_SCRIPTS } from "../protocol/all.ts";
import { HOLDERS_PREFIX, type Keys, queueKeysOf, sharedKeysOf } from "../protocol/keys.ts";
import { listArguments, SIGNATURES } from "../protocol/signatures.ts";
import { isKeptValue, isTagged, QUEUE_TAG, type Tag, termsOf } from "../protocol/token.ts";
import { Channels } from "./channel.ts";
import { Queues } from "./queues.ts";
import { SingleBackendStrategy } from "./single-backend-strategy.ts";

const WITH_WAITERS = { replies: { ...SIGNATURES.query, counted: SIGNATURES.query.outcomes } };
const WITH_VALUE = { replies: { outcomes: ["held", "free"], texts: { held: "value" } } } as const;

/** The lock store for a single backend. See `SingleBackendStrategy` for how a caller acquires a lock. */
export class SingleBackendStore implements LockStore {
  readonly transport: Transport;
  readonly runner: ScriptRunner;
  readonly channels: Channels;
  /** Until this time on the monotonic clock, multi-key calls take their names one by one. */
  oneByOneUntil: number = -Infinity;
  readonly #queues: Queues;

  constructor(transport: Transport, clock: Clock, background: Clock, emit: (event: LockEvent) => void) {
    this.transport = transport;
    this.runner = new ScriptRunner(transport, clock, CORE_SCRIPTS);
    this.channels = new Channels(transport, background, emit);
    this.#queues = new Queues(this.runner, this.channels);
  }

  get tag(): Tag {
    return this.transport.wakeups && this.#queues.arePermitted ? QUEUE_TAG : "";
  }

  createStrategy(caller: Caller): AcquireStrategy {
    return caller.settings.steal
      ? { attempt: (request) => this.#steal(request) }
      : new SingleBackendStrategy(caller, this.#queues);
  }

  async extend({ claim, ttl, fence, onLate }: ExtendRequest, send: SendRequest): Promise<ExtendReply> {
    const { keys, token } = claim;
    if (termsOf(token).isShared) {
      return this.runner.script(
        send,
        "shared-extend",
        [keys.lock, HOLDERS_PREFIX + keys.lock],
        { token, ttl },
        { onLate },
      );
    }

    const extend = (...more: string[]) =>
      this.runner.script(send, "extend", [keys.lock, ...more], { token, ttl }, { onLate });
    if (fence) return extend(keys.record);

    // With `fence: false` the record may not exist. It is only needed to find out why a lock was lost.
    const alone = await extend();
    return alone.outcome === "held" ? alone : extend(keys.record).catch(() => alone);
  }

  /** Makes a lock part of a multi-key lock: resets its TTL and raises its last fencing token to at least `fence`. */
  join({ keys, token, settings }: Claim, fence: number, send: SendRequest): Promise<ExtendReply> {
    const { ttl, recordTtl } = settings;
    return this.runner.script(send, "join", [keys.lock, keys.record], { token, ttl, recordTtl, fence });
  }

  release(request: ReleaseRequest, send: SendRequest): Promise<ReleaseOutcome> {
    const { claim, address, wasQueued } = request;
    const throughQueue = () =>
      sendWithReceipt(this, request.receipt, (receipt) => this.#queues.release(request, receipt, send));
    const withoutQueue = () =>
      sendWithReceipt(this, request.receipt, (receipt) => this.#releaseWithoutQueue(request, receipt, send));
    if (termsOf(claim.token).isShared) return throughQueue();

    const mayHaveWaiters = isTagged(claim.token) || address || wasQueued || claim.settings.fair;
    if (!mayHaveWaiters || !this.#queues.arePermitted) return withoutQueue();
    return throughQueue().catch((thrown) => {
      if (!isSlotMoving(thrown)) this.#queues.bypassOrRethrow(thrown);
      return withoutQueue();
    });
  }

  async #releaseWithoutQueue(
    request: ReleaseRequest,
    receipt: Receipt | undefined,
    send: SendRequest,
  ): Promise<ReleaseOutcome> {
    const { keys, token, settings } = request.claim;
    const keepFor = request.keepFor?.() ?? 0;
    const recordTtl = settings.fence ? settings.recordTtl : undefined;
    const args = listArguments("release", { token, keepFor, recordTtl, receiptMode: receipt?.mode });

    // An ACL, a proxy or a moving slot may refuse the record, and a Cluster client only passes that on after its own
    // retries. So the record follows only to explain a lost lock, which is of no interest to a cleanup.
    const mayRefuseRecord = !receipt && this.transport.redisErrors !== false;
    if (mayRefuseRecord && !needsRecord(request)) {
      const { outcome } = await this.runner.run(send, "release", [keys.lock], args);
      if (outcome === "freed" || request.purpose === "cleanup") return outcome;
    }

    const allKeys = withReceiptKey([keys.lock, keys.record], receipt);
    const answer = await this.runner.release(request, { name: "release", keys: allKeys, args, send });
    return judgeRelease(this.runner.clock, answer, receipt);
  }

  async query({ keys }: LockTarget, send: SendRequest): Promise<QueryReply> {
    const first = await this.#readLock(keys, send);
    if (!lacksPermits(first)) return withoutKeptPermits(first);

    // The last holder has just left. If a second look finds the same lock, it has outlived its permits instead.
    const second = await this.#readLock(keys, send);
    if (!lacksPermits(second) || second.fence === first.fence) return withoutKeptPermits(second);

    // Holders may keep coming and going in step with these requests, so report this one without its token.
    return { ...second, holders: [["", second.timeLeft]] };
  }

  /** The permits of a shared lock take a second request, and include those that `minHold` keeps. */
  async #readLock(keys: Keys, send: SendRequest): Promise<QueryReply> {
    const find = () => this.runner.script(send, "query", [keys.lock, keys.record], { wantsValue: false });
    const count = () =>
      this.runner.script(send, "query", queueKeysOf(keys), { wantsValue: false }, WITH_WAITERS).catch((thrown) => {
        this.#queues.bypassOrRethrow(thrown);
        return find();
      });

    const found: QueryReply = await (this.#queues.arePermitted ? count() : find());
    if (found.outcome !== "shared") return found;

    const permits = await this.runner.list(send, "shared-query", sharedKeysOf(keys), {});
    return { ...found, holders: permits.map(readHolder) };
  }

  async force(claim: Claim, send: SendRequest, matches?: HolderCheck): Promise<ForceOutcome> {
    return (await this.#takeOver(claim, send, matches))?.outcome ?? "free";
  }

  /**
   * Takes over the lock only if it still has the value that was read, so that a delayed duplicate cannot take it from a
   * later holder. Resolves to `undefined` if the lock is free or its holder does not match.
   */
  async #takeOver(
    { keys, token, settings }: Claim,
    send: SendRequest,
    matches?: HolderCheck,
  ): Promise<Reply<Exclude<ForceOutcome, "free">> | undefined> {
    const { lock, record } = keys;
    const found = await this.runner.script(send, "query", [lock, record], { wantsValue: true }, WITH_VALUE);
    if (found.outcome === "free") return undefined;
    // If the value is our token, an earlier attempt has already replaced the matching holder.
    if (matches && found.value !== token && !(await matches(send))) return undefined;

    const { ttl, recordTtl } = settings;
    return this.runner.script(send, "force", [lock, record], {
      token,
      ttl,
      recordTtl,
      expected: found.value as string,
    });
  }

  /** Takes the lock from its holder, ahead of all waiters. */
  async #steal({ claim, send }: AttemptRequest): Promise<Attempt> {
    let reply: Reply | undefined = await this.#takeOver(claim, send);
    if (!reply || reply.outcome === "gone") {
      reply = await this.runner.acquire(claim, { fence: true, wantsTimeLeft: false }, send);
    }

    const { outcome, timeLeft, fence, owner, mono, wall } = reply;
    if (outcome === "spent") return { outcome };
    // The lock has changed hands in the meantime, so the next attempt steals it from the new holder.
    if (outcome !== "granted") return { outcome: "busy", timeLeft: -1, owner, pause: 0 };
    return { outcome, timeLeft, fence: claim.settings.fence ? fence : undefined, mono, wall, wasQueued: true };
  }

  scan(prefix: string, send: SendRequest): AsyncIterable<string> {
    return this.runner.scan(prefix, send);
  }

  close(): void {
    this.channels.close();
  }
}

/** A cleanup with fencing has to record its token as spent, and a result has its own fallbacks. */
function needsRecord({ claim, purpose, sendWithResult }: ReleaseRequest): boolean {
  if (sendWithResult) return true;
  return purpose === "cleanup" && claim.settings.fence;
}

/** Parses `<remaining TTL in ms> <token>`. */
function readHolder(text: string): [token: string, timeLeft: number] {
  const [, timeLeft, token] = /^(\d+) (.+)$/s.exec(text) ?? [];
  if (!token) throw malformedReplyError(text);
  return [token, Number(timeLeft)];
}

function lacksPermits({ holders }: QueryReply): boolean {
  return holders?.length === 0;
}

function withoutKeptPermits(found: QueryReply): QueryReply {
  if (!found.holders) return found;
  return { ...found, holders: found.holders.filter(([token]) => !isKeptValue(token)) };
}
