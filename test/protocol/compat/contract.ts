// The internal names that one version of holdfast reads from another's objects. Every other internal name is free.
//
// This file is type-checked but never run. If a name here no longer compiles, restore it in the source, because
// released versions still use it. A new member must be optional, because their objects lack it.
// See "Internals that other versions use" in CONTRIBUTING.md.
import type { Driver, Session } from "../../../adapters/database/mysql/client.ts";
import type { ResetSignal } from "../../../adapters/redis/node-redis/version-5.ts";
import type { Mark } from "../../../adapters/support/shared-state.ts";
import type { AdapterDetails, AdapterError } from "../../../src/backend/adapter-error.ts";
import type { Failure, FailureError } from "../../../src/backend/failures.ts";
import type { Runner } from "../../../src/backend/runner.ts";
import type {
  Attempt,
  Caller,
  ExtendReply,
  ForceOutcome,
  LockStore,
  QueryReply,
  ReleaseOutcome,
  ResultToStore,
  StoreWait,
} from "../../../src/backend/store.ts";
import type { Context, internalsOf } from "../../../src/core/context.ts";
import type { LeaseState } from "../../../src/core/hold/lease-state.ts";
import type { PendingWork, Work } from "../../../src/core/pending-work.ts";
import type { MethodKind, Settings } from "../../../src/core/settings.ts";
import type { Keys } from "../../../src/protocol/keys.ts";
import type { ReplySchema } from "../../../src/protocol/signatures.ts";
import type { Tokens } from "../../../src/protocol/token.ts";
import type { BackendStore } from "../../../src/queue/backend-store.ts";
import type { Channel, Channels } from "../../../src/queue/channel.ts";
import type { OpenQuorum } from "../../../src/quorum/open-quorum.ts";
import type { QuorumStore } from "../../../src/quorum/quorum-store.ts";
import type { Server } from "../../../src/quorum/server.ts";
import type { Vote } from "../../../src/quorum/votes.ts";
import type { Quorum } from "../../../src/quorum.ts";

/** Asserts that `Type` has these members. */
type Has<Type, Names extends keyof Type> = Names;

/** Asserts that `Type` has these members, and returns its other ones. */
type Unlisted<Type, Names extends keyof Type> = Exclude<keyof Type, Names>;

/** Fails with the name of a member that has to be added to its list. */
type None<Names extends never> = Names;

/** Asserts that `Union` has these strings. */
type Includes<Union, Strings extends Union> = Strings;

/** These objects are passed whole, so every member is listed. */
// biome-ignore format: one name per line would make the list several screens long
export type WholeObjects = [
  None<Unlisted<ReturnType<typeof internalsOf>, "context" | "settingsFor" | "keysFor" | "watch" | "countHold">>,
  None<Unlisted<Context,
    | "store" | "tokens" | "clock" | "background" | "emit" | "waits" | "holds" | "cleanUps" | "closing"
  >>,
  None<Unlisted<MethodKind, "renews" | "extraOptions">>,
  None<Unlisted<Keys, "name" | "lock" | "record">>,
  None<Unlisted<Settings,
    | "ttl" | "fence" | "fair" | "acceptsStarvation" | "recordTtl" | "commandTimeout" | "wait" | "ifAvailable"
    | "maxOutage" | "limit" | "steal" | "owner" | "waitUntil" | "maxAttempts" | "retry" | "renew" | "minHold"
    | "maxHold" | "signal" | "skipIfHeld" | "margin" | "outlastsClose"
  >>,
  None<Unlisted<LockStore,
    | "tag" | "begin" | "check" | "extend" | "release" | "join" | "servers" | "recognizesOwnTokens" | "query" | "force"
    | "scan" | "close" | "transport"
  >>,
  None<Unlisted<Parameters<Required<LockStore>["check"]>[0], "ttl" | "minHold" | "fair" | "limit" | "steal">>,
  None<Unlisted<StoreWait, "tag" | "longestPause" | "attempt" | "poll" | "leave">>,
  None<Unlisted<Caller,
    | "keys" | "settings" | "token" | "fence" | "wasQueued" | "address" | "isForced" | "isInDoubt" | "isCleanup"
    | "usable" | "keepFor" | "result" | "waits" | "calledAt" | "began" | "triesSetFirst" | "wantsTimeLeft" | "pause"
    | "wake"
  >>,
  None<Unlisted<Attempt,
    | "outcome" | "left" | "fence" | "owner" | "value" | "result" | "run" | "reason" | "waiters" | "serverTime" | "mono"
    | "wall" | "address" | "pause" | "neverExpires" | "isSplitVote" | "wasQueued" | "isSpent"
  >>,
  None<Unlisted<ResultToStore, "value" | "ttl" | "refused" | "instead">>,
  None<Unlisted<Failure,
    | "kind" | "text" | "hint" | "refused" | "retryable" | "retryAfter" | "endsWait" | "isRateLimited" | "isUnanswered"
    | "isBlocked" | "isOvertaken" | "marks" | "errors" | "isReleasing" | "controlFlow"
  >>,
  None<Unlisted<AdapterDetails, "hint" | "definitive" | "kind" | "retryAfter" | "marks">>,
];

/** Other versions use only these members. Add one before you use it on an object that another version may create. */
export type UsedMembers = [
  Has<LeaseState, "keys" | "token" | "ttl" | "isOfQuorum" | "isFreed" | "left">,
  Has<Tokens, "mint">,
  Has<PendingWork, "add" | "delete" | "size">,
  Has<Work, "until" | "settled" | "end" | "list">,
  Has<QueryReply, "disputedFences">,
  Has<FailureError, "failure">,
  Has<BackendStore, "runner" | "channels">,
  Has<Runner, "transport" | "clock" | "run">,
  Has<ReplySchema<string>, "outcomes" | "counted" | "texts" | "timed">,
  Has<Channels, "listen">,
  Has<Channel, "delete" | "heartbeat" | "isSubscribed" | "subscribe" | "resubscribe">,
  Has<Quorum, "revision" | "majority" | "open">,
  Has<QuorumStore, "quorum">,
  Has<OpenQuorum, "context" | "servers" | "majority" | "decide" | "outage">,
  Has<Awaited<ReturnType<OpenQuorum["decide"]>>, "verdict">,
  Has<Server, "runner" | "transport" | "release">,
  Has<Vote, "answer" | "failure">,
];

/** What a `SharedState` keeps on a client, where any version may find it. */
export type SharedStates = [
  None<Unlisted<Mark<unknown>, "owner" | "state">>,
  None<Unlisted<Driver, "database" | "connections" | "checkOut">>,
  None<Unlisted<Session, "isUntouched" | "send" | "release" | "replace">>,
  None<Unlisted<Parameters<Session["release"]>[0], "isClean">>,
  None<
    Unlisted<
      ResetSignal,
      "addEventListener" | "removeEventListener" | "track" | "cancelUnwritten" | "sendAfterStaleWrite"
    >
  >,
];

/** The strings that one version produces and another compares. */
export type ComparedStrings = [
  Includes<FailureError["name"], "FailureError">,
  Includes<AdapterError["name"], "AdapterError">,
  Includes<Attempt["outcome"], "granted" | "busy" | "relayed" | "spent" | "served">,
  Includes<ExtendReply["outcome"], "held" | "gone" | "forced" | "busy">,
  Includes<QueryReply["outcome"], "held" | "kept" | "free">,
  Includes<ReleaseOutcome, "freed" | "granted" | "gone" | "forced" | "unrecorded">,
  Includes<ForceOutcome, "granted" | "busy" | "gone" | "free">,
  Includes<Failure["kind"], "unknown" | "timeout" | "permanent" | "quorum">,
  Includes<AdapterDetails["kind"], "permanent" | "blocked" | "unanswered" | "overtaken" | "rate-limited">,
];
