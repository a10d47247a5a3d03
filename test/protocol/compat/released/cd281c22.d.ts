import { Tracer, Meter } from '@opentelemetry/api';

interface Timer {
    cancel(): void;
    unref(): void;
}
interface Clock {
    now(): number;
    monotonic(): number;
    timer(ms: number, callback: () => void): Timer;
    random(): number;
    randomBytes(length: number): Uint8Array;
}

type LostReason = "expired" | "deleted" | "taken" | "unreachable" | "max-hold" | "closed";
type LockErrorCode = "TIMEOUT" | "LOST" | "BACKEND" | "OPTIONS" | "CLOSED";
declare abstract class LockError extends Error {
    abstract readonly name: string;
    abstract readonly code: LockErrorCode;
    readonly lockName: string | undefined;
    constructor(message: string, fields?: object);
    static [Symbol.hasInstance](value: unknown): boolean;
}
declare class LockTimeoutError extends LockError {
    readonly name = "LockTimeoutError";
    readonly code = "TIMEOUT";
    readonly waited: number;
    readonly attempts: number;
    readonly holder: string | undefined;
}
declare class LockLostError extends LockError {
    readonly name = "LockLostError";
    readonly code = "LOST";
    readonly reason: LostReason;
    readonly result: unknown;
}
declare class LockBackendError extends LockError {
    readonly name = "LockBackendError";
    readonly code = "BACKEND";
    readonly errors: readonly Error[];
}
declare class LockOptionsError extends LockError {
    readonly name = "LockOptionsError";
    readonly code = "OPTIONS";
}
declare class LockClosedError extends LockError {
    readonly name = "LockClosedError";
    readonly code = "CLOSED";
}
interface LockErrorByCode {
    TIMEOUT: LockTimeoutError;
    LOST: LockLostError;
    BACKEND: LockBackendError;
    OPTIONS: LockOptionsError;
    CLOSED: LockClosedError;
}
declare function isLockError(error: unknown): error is LockErrorByCode[LockErrorCode];
declare function isLockError<Code extends LockErrorCode>(error: unknown, code: Code): error is LockErrorByCode[Code];

interface LockEventBase {
    name: string;
    ms: number;
    attempts: number;
    owner?: string | undefined;
}
interface LockProgressEvent extends LockEventBase {
    type: "waiting" | "acquired" | "renewed" | "released";
    reason?: undefined;
    during?: undefined;
    error?: undefined;
    retrying?: undefined;
    repeated?: undefined;
}
interface LockLossEvent extends LockEventBase {
    type: "lost";
    reason: LostReason;
    during?: undefined;
    error: LockLostError;
    retrying?: undefined;
    repeated?: undefined;
}
interface LockFailureEvent extends LockEventBase {
    type: "failed";
    reason?: undefined;
    during: "acquire" | "renew" | "release" | "clean-up";
    error: LockBackendError;
    retrying?: boolean | undefined;
    repeated?: boolean | undefined;
}
type LockEvent = LockProgressEvent | LockLossEvent | LockFailureEvent;

interface AbortSignalLike {
    readonly aborted: boolean;
    readonly reason: unknown;
    throwIfAborted(): void;
    addEventListener(type: "abort", listener: () => void): void;
    removeEventListener(type: "abort", listener: () => void): void;
}
type Signal = object extends AbortSignal ? AbortSignalLike : AbortSignal;

type Duration = number | string;
interface RetryOptions {
    min?: number | undefined;
    max?: number | undefined;
    factor?: number | undefined;
    jitter?: number | undefined;
}
type WaitUntil = ((promise: Promise<unknown>) => unknown) | {
    waitUntil(promise: Promise<unknown>): unknown;
};
interface AcquireOptions {
    ttl?: Duration | undefined;
    wait?: Duration | undefined;
    maxAttempts?: number | undefined;
    retry?: RetryOptions | ((attempt: number) => number) | undefined;
    commandTimeout?: Duration | undefined;
    renew?: boolean | undefined;
    maxHold?: Duration | undefined;
    minHold?: Duration | undefined;
    fair?: boolean | undefined;
    fence?: boolean | undefined;
    owner?: string | undefined;
    signal?: Signal | undefined;
    waitUntil?: WaitUntil | undefined;
    mode?: "exclusive" | "shared" | undefined;
    limit?: number | undefined;
    steal?: boolean | undefined;
}
interface RequestOptions extends AcquireOptions {
    ifAvailable?: boolean | undefined;
}
interface SkipOption {
    skipIfHeld?: boolean | undefined;
}
interface LocksOptions extends AcquireOptions {
    prefix?: string | undefined;
    clock?: Clock | undefined;
    onEvent?: ((event: LockEvent) => void) | undefined;
}

interface SerializedLease {
    name: string;
    token: string;
    fence?: number | undefined;
    ttl?: number | undefined;
    minHold?: number | undefined;
    fair?: boolean | undefined;
}
interface Lease extends AsyncDisposable {
    readonly name: string;
    readonly names?: readonly string[];
    readonly token: string;
    readonly owner: string | undefined;
    readonly mode: "exclusive";
    readonly fence: number;
    readonly expiresAt: number;
    remaining(): number;
    readonly held: boolean;
    readonly signal: Signal;
    extend(ttl?: Duration): Promise<number>;
    verify(): Promise<boolean>;
    release(): Promise<boolean>;
    [Symbol.asyncDispose](): Promise<void>;
    handOver(): SerializedLease;
    toJSON(): {
        name: string;
        owner: string | undefined;
        mode: "exclusive";
        expiresAt: number;
    };
}
interface SharedLease extends Omit<Lease, "mode" | "toJSON"> {
    readonly mode: "exclusive" | "shared";
    toJSON(): {
        name: string;
        owner: string | undefined;
        mode: "exclusive" | "shared";
        expiresAt: number;
    };
}

type SharedLockOptions = {
    mode: "shared";
} | {
    limit: number;
};
interface WithoutIfAvailable {
    ifAvailable?: false | undefined;
}
interface WithoutSkip {
    skipIfHeld?: false | undefined;
}
interface LockHolder {
    owner: string | undefined;
    fence: number | undefined;
    remaining: number;
    mode?: "shared";
}
interface HolderCondition {
    owner?: string | undefined;
    fence?: number | undefined;
}
interface LockSnapshot {
    name: string;
    held: boolean;
    kept: boolean;
    holders: LockHolder[];
    remaining: number;
    waiting?: number;
}
interface WrapOptions<Args extends unknown[]> extends AcquireOptions {
    name: string | readonly string[] | ((...args: Args) => string | readonly string[]);
}
interface IfAvailableOption {
    ifAvailable?: boolean | undefined;
}
interface Locks extends AsyncDisposable {
    request<T>(name: string | readonly string[], callback: (lease: Lease) => T): Promise<Awaited<T>>;
    request<T>(name: string, options: RequestOptions & SharedLockOptions & WithoutIfAvailable & WithoutSkip, callback: (lease: SharedLease) => T): Promise<Awaited<T>>;
    request<T>(name: string | readonly string[], options: RequestOptions & WithoutIfAvailable & WithoutSkip, callback: (lease: Lease) => T): Promise<Awaited<T>>;
    request<T>(name: string, options: RequestOptions & SharedLockOptions & WithoutIfAvailable & SkipOption, callback: (lease: SharedLease) => T): Promise<Awaited<T> | undefined>;
    request<T>(name: string | readonly string[], options: RequestOptions & WithoutIfAvailable & SkipOption, callback: (lease: Lease) => T): Promise<Awaited<T> | undefined>;
    request<T>(name: string, options: RequestOptions & SharedLockOptions & WithoutSkip, callback: (lease: SharedLease | null) => T): Promise<Awaited<T>>;
    request<T>(name: string | readonly string[], options: RequestOptions & WithoutSkip, callback: (lease: Lease | null) => T): Promise<Awaited<T>>;
    acquire(name: string, options: AcquireOptions & SharedLockOptions): Promise<SharedLease>;
    acquire(name: string | readonly string[], options?: AcquireOptions): Promise<Lease>;
    tryAcquire(name: string, options: AcquireOptions & SharedLockOptions): Promise<SharedLease | null>;
    tryAcquire(name: string | readonly string[], options?: AcquireOptions): Promise<Lease | null>;
    query(name: string): Promise<LockSnapshot>;
    list(): AsyncIterable<LockSnapshot>;
    restore(serialized: SerializedLease, options?: AcquireOptions): Lease;
    forceRelease(name: string, holder: HolderCondition): Promise<boolean>;
    forceRelease(name: string): Promise<boolean>;
    wrap<This, Args extends unknown[], Result>(fn: (this: This, ...args: Args) => Result, options: WrapOptions<Args> & {
        ifAvailable?: false | undefined;
    } & WithoutSkip): (this: This, ...args: Args) => Promise<Awaited<Result>>;
    wrap<This, Args extends unknown[], Result>(fn: (this: This, ...args: Args) => Result, options: WrapOptions<Args> & SkipOption & IfAvailableOption): (this: This, ...args: Args) => Promise<Awaited<Result> | undefined>;
    withOptions(overrides: AcquireOptions): Locks;
    close(options?: {
        grace?: Duration | undefined;
    }): Promise<void>;
}

interface Wakeups {
    listen(channel: string, onMessage: (message: string) => void, key?: string): Promise<(broken?: boolean) => void>;
    interval?: number;
    independent?: boolean;
}
interface Transport {
    set(key: string, value: string, options: {
        nx: true;
        px: number;
    }, timeout?: number): Promise<unknown>;
    eval(script: string, keys: string[], args: string[], timeout?: number): Promise<unknown>;
    deleteIf?(key: string, value: string, timeout?: number): Promise<unknown>;
    sharesProcess?: boolean;
    connection?: "single" | "pool" | undefined;
    nodes?(): Transport[];
    server?: string;
    advice?: string;
    redisErrors?: boolean;
    wakeups?: Wakeups;
}

interface QuorumOptions {
    quorum?: number | undefined;
    timeout?: Duration | undefined;
    maxTtl?: Duration | undefined;
}
interface Quorum {
    readonly size: number;
    readonly majority: number;
    readonly revision?: number;
    open(context: object): object;
}
declare function quorum(stores: readonly Transport[], options?: QuorumOptions): Quorum;

declare function createLocks(transport: Transport | Quorum, defaults?: LocksOptions): Locks;

interface IoredisClient {
    call(command: string, ...args: string[]): Promise<unknown>;
    options?: {
        keyPrefix?: string | undefined;
        enableAutoPipelining?: boolean | undefined;
    };
    status?: string;
    duplicate?(...options: never[]): unknown;
}
interface IoredisCluster extends IoredisClient {
    nodes(role: "master"): IoredisClient[];
    pipeline(): IoredisPipeline;
}
interface IoredisPipeline {
    call(command: string, ...args: string[]): unknown;
    exec(): Promise<[error: Error | null, reply: unknown][] | null>;
}
interface IoredisOptions {
    wakeups?: boolean | undefined;
    replicas?: number | "all" | undefined;
}
declare function ioredis(client: IoredisClient | IoredisCluster, options?: IoredisOptions): Transport;
declare function ioredis(client: IoredisClient | IoredisCluster, index: number): Transport;

interface NodeRedisClient {
    isOpen?: boolean;
    sendCommand(args: string[], options?: object): Promise<unknown>;
    duplicate?(...options: never[]): unknown;
    execute?(...task: never[]): unknown;
}
interface NodeRedisCluster {
    isOpen?: boolean;
    sendCommand(firstKey: string | undefined, isReadonly: boolean, args: string[], options?: object): Promise<unknown>;
    masters: {
        id: string;
    }[];
    nodeClient(node: any): any;
}
interface NodeRedisSentinel {
    isOpen: boolean;
    sendCommand(isReadonly: boolean, args: string[], options?: object): Promise<unknown>;
    getMasterNode(): unknown;
    subscribe(channel: string, listener: (message: unknown, channel: unknown) => void): Promise<unknown>;
    unsubscribe(channel: string, listener: (message: unknown, channel: unknown) => void): Promise<unknown>;
}

interface NodeRedisOptions {
    wakeups?: boolean | undefined;
    replicas?: number | "all" | undefined;
}
declare function nodeRedis(client: NodeRedisClient | NodeRedisCluster | NodeRedisSentinel, options?: NodeRedisOptions): Transport;
declare function nodeRedis(client: NodeRedisClient | NodeRedisCluster | NodeRedisSentinel, index: number): Transport;

type Fetch = (url: string, init: {
    method: "POST";
    headers: Record<string, string>;
    body: string;
    redirect: "manual";
    signal: AbortSignal;
    cache?: "no-store";
}) => Promise<{
    status: number;
    text(): Promise<string>;
}>;
interface UpstashOptions {
    url: string;
    token: string;
    fetch?: Fetch | undefined;
    timeout?: number | undefined;
    allowHttp?: boolean | undefined;
    subscribe?: ((options: UpstashOptions) => Wakeups) | undefined;
}

interface UpstashClient {
    set(key: string, value: string, options: {
        nx: true;
        px: number;
    }): Promise<unknown>;
    eval(script: string, keys: string[], args: string[]): Promise<unknown>;
    exec?(command: [name: string, ...args: string[]]): Promise<unknown>;
}
interface Upstash {
    (options: UpstashOptions | UpstashClient): Transport;
    fromEnv(env: object, options?: Omit<UpstashOptions, "url" | "token">): Transport;
}
declare const upstash: Upstash;

declare function subscribe({ url, token, timeout, fetch: own }: UpstashOptions): Wakeups;

interface MemoryOptions {
    clock?: {
        now(): number;
    } | undefined;
}
interface MemoryEntry {
    key: string;
    value: string;
    pttl: number;
}
interface MemoryTransport extends Transport {
    entries(): MemoryEntry[];
}
declare function memory(options?: MemoryOptions): MemoryTransport;

interface LocksObject {
    readonly __DURABLE_OBJECT_BRAND: never;
}
declare const LocksObject: new (state: unknown, env?: unknown) => LocksObject;
interface LocksResponse {
    readonly status: number;
    json(): Promise<unknown>;
    text?(): Promise<string>;
    readonly webSocket?: unknown;
}
interface LocksNamespace {
    idFromName(name: string): object;
    get(id: object, options?: object): {
        fetch(url: string, init?: {
            method?: string;
            body?: string;
            headers?: Record<string, string>;
        }): Promise<LocksResponse>;
    };
}
interface DurableObjectOptions {
    locationHint?: string | undefined;
}
declare function durableObject(binding: LocksNamespace, options?: DurableObjectOptions): Transport;

interface TransactionOptions {
    isolation?: "read committed" | "repeatable read" | "serializable" | undefined;
}
type TransactionOf<Db> = Db extends {
    $transaction(work: (tx: infer Prisma) => never, ...more: never[]): unknown;
} ? Prisma : Db extends {
    begin(options: string, work: (tx: infer PostgresJs) => never): unknown;
} ? PostgresJs : Db extends {
    selectFrom: unknown;
    transaction(): {
        execute(work: (tx: infer Kysely) => never): unknown;
    };
} ? Kysely : Db extends {
    transaction(work: (tx: infer DrizzleOrKnex) => never, ...more: never[]): unknown;
} ? DrizzleOrKnex : Db extends {
    connect(work: (error: never, client: infer Pg, done: never) => void): unknown;
} ? NonNullable<Pg> : never;

interface DatabaseOptions {
    table?: string | undefined;
    wakeups?: boolean | undefined;
}
interface DatabaseTransport extends Transport {
    transaction<Db extends object, Result>(db: Db, lease: Lease | SharedLease, callback: (tx: TransactionOf<Db>) => Result, options?: TransactionOptions): Promise<Awaited<Result>>;
    guard(lease: Lease | SharedLease): string;
    readonly schema: string;
}
declare function database(client: object, options?: DatabaseOptions): DatabaseTransport;

interface MongoDatabase {
    command(command: object, options?: object): Promise<unknown>;
}
interface MongooseConnection {
    readonly db: MongoDatabase | undefined;
    asPromise(): Promise<unknown>;
}

interface MongoOptions {
    collection?: string | undefined;
}
declare function mongodb(db: MongoDatabase | MongooseConnection, options?: MongoOptions): Transport;

type Send = (args: string[]) => Promise<unknown>;
interface CommandOptions {
    nodes?: (() => Send[]) | undefined;
    listen?: Wakeups["listen"] | undefined;
}
declare function command(send: Send, options?: CommandOptions): Transport;

interface SingleFlightOptions<Value, Result> extends Omit<AcquireOptions, "fence" | "fair"> {
    keep: Duration | ((value: Value) => Duration);
    encode?: ((value: Value) => string | Promise<string>) | undefined;
    decode?: ((text: string) => Result | Promise<Result>) | undefined;
    onFailure?: "retry" | "fail" | undefined;
    fresh?: boolean | undefined;
    accept?: ((kept: Result) => boolean | Promise<boolean>) | undefined;
    share?: boolean | undefined;
}

declare class SingleFlightError extends Error {
    readonly name = "SingleFlightError";
    readonly code = "FAILED";
    readonly lockName: string;
    constructor(lockName: string, options?: {
        cause?: unknown;
    });
    static [Symbol.hasInstance](value: unknown): boolean;
}

declare function singleFlight<Value, Result = Awaited<Value>>(locks: Locks, name: string, options: SingleFlightOptions<Awaited<Value>, Result>, compute: (lease: Lease) => Value): Promise<Result>;
declare function deleteResult(locks: Locks, name: string, options?: Omit<AcquireOptions, "fence" | "fair">): Promise<void>;

interface RespondOptions extends RequestOptions {
    drain?: Duration | undefined;
}
declare function respond(locks: Locks, name: string | readonly string[], callback: (lease: Lease) => Response | Promise<Response>): Promise<Response>;
declare function respond(locks: Locks, name: string, options: RespondOptions & ({
    mode: "shared";
} | {
    limit: number;
}) & {
    ifAvailable?: false | undefined;
}, callback: (lease: SharedLease) => Response | Promise<Response>): Promise<Response>;
declare function respond(locks: Locks, name: string | readonly string[], options: RespondOptions & {
    ifAvailable?: false | undefined;
}, callback: (lease: Lease) => Response | Promise<Response>): Promise<Response>;
declare function respond(locks: Locks, name: string, options: RespondOptions & ({
    mode: "shared";
} | {
    limit: number;
}), callback: (lease: SharedLease | null) => Response | Promise<Response>): Promise<Response>;
declare function respond(locks: Locks, name: string | readonly string[], options: RespondOptions, callback: (lease: Lease | null) => Response | Promise<Response>): Promise<Response>;

type LockMode = "exclusive" | "shared";
interface Lock {
    readonly name: string;
    readonly mode: LockMode;
}
type LockGrantedCallback<T> = (lock: Lock | null) => T;
interface LockOptions {
    mode?: LockMode;
    ifAvailable?: boolean;
    steal?: boolean;
    signal?: Signal;
}
interface LockInfo {
    name: string;
    mode?: LockMode;
    clientId?: string;
}
interface LockManagerSnapshot {
    held: LockInfo[];
    pending: LockInfo[];
}
interface LockManager {
    request<T>(name: string, callback: LockGrantedCallback<T>): Promise<Awaited<T>>;
    request<T>(name: string, options: LockOptions, callback: LockGrantedCallback<T>): Promise<Awaited<T>>;
    query(): Promise<LockManagerSnapshot>;
}
declare function lockManager(locks: Locks, options?: {
    clientId?: string | undefined;
}): LockManager;

interface Requesting {
    request<T>(name: string | readonly string[], options: AcquireOptions, callback: (lease?: unknown) => T): Promise<Awaited<T>>;
}
interface LockedOptions<Self, Args extends unknown[]> extends AcquireOptions, SkipOption {
    name: string | ((this: Self, ...args: Args) => string);
    locks: Requesting | ((self: Self) => Requesting);
    ifAvailable?: boolean | undefined;
}
type AsyncMethod = (...args: any) => Promise<unknown>;
type Named<Method extends AsyncMethod, Args extends unknown[], Skipped = never> = Parameters<Method> extends [...Args, ...unknown[]] ? [Skipped] extends [Awaited<ReturnType<Method>>] ? Method : never : never;
interface LockedDecorator<Self, Args extends unknown[], Skipped = never> {
    <This extends Self, Method extends AsyncMethod>(method: Method & Named<Method, Args, Skipped>, context: ClassMethodDecoratorContext<This, Method>): Method;
    <This extends Self, Method extends AsyncMethod>(target: This, key: string | symbol, descriptor: TypedPropertyDescriptor<Method> & TypedPropertyDescriptor<Named<Method, Args, Skipped>>): void;
}
declare function locked<Self, Args extends unknown[] = []>(options: LockedOptions<Self, Args> & {
    skipIfHeld?: false | undefined;
    ifAvailable?: false | undefined;
}): LockedDecorator<Self, Args>;
declare function locked<Self, Args extends unknown[] = []>(options: LockedOptions<Self, Args>): LockedDecorator<Self, Args, undefined>;

interface InstrumentOptions {
    tracer?: Tracer | undefined;
    meter?: Meter | undefined;
    nameInMetrics?: ((name: string) => string | undefined) | undefined;
    clock?: Clock | undefined;
}
interface Instrumentation {
    onEvent(event: LockEvent): void;
    traced(locks: Locks): Locks;
}
declare function instrument(options?: InstrumentOptions): Instrumentation;

interface DiagnosticsChannel {
    readonly hasSubscribers: boolean;
    publish(message: unknown): void;
}
interface DiagnosticsChannels {
    channel(name: string): DiagnosticsChannel;
}
declare function diagnostics(channels?: DiagnosticsChannels): (event: LockEvent) => void;

declare function dateClock(): Clock;

type Fault = "fail" | "hang" | "loseReply" | "lose" | "delay";
type FaultyRequest = "acquire" | "extend" | "release" | "query" | "force" | "list" | "listen" | "message";
interface FaultOptions {
    on?: FaultyRequest | undefined;
    times?: number | undefined;
    error?: unknown;
}
interface FaultyTransport extends Transport {
    next(fault: Fault, options?: FaultOptions): void;
    clear(): void;
}
declare function faulty(transport: Transport): FaultyTransport;

interface VirtualClock extends Clock {
    advance(duration: Duration): Promise<void>;
    runUntilSettled<T>(promise: Promise<T>): Promise<T>;
    jumpWall(duration: Duration): void;
    block(duration: Duration): void;
    readonly pending: {
        count: number;
        referenced: number;
        unreferenced: number;
    };
}
declare function virtualClock(seed?: number): VirtualClock;

type Commands = (args: string[]) => Promise<unknown>;

interface ConformanceOptions {
    test: (name: string, fn: () => Promise<void>) => unknown;
    transport: () => Transport | Promise<Transport>;
    other?: (() => Transport | Promise<Transport>) | undefined;
    prefix?: string | undefined;
    compose?: ((transport: Transport) => Transport | Quorum) | undefined;
    commands?: Commands | undefined;
    fair?: boolean | undefined;
}
declare function conformance({ test, transport, other, prefix, compose, commands, fair, }: ConformanceOptions): void;

export { LockBackendError, LockClosedError, LockError, LockLostError, LockOptionsError, LockTimeoutError, LocksObject, SingleFlightError, command, conformance, createLocks, database, dateClock, deleteResult, diagnostics, durableObject, faulty, instrument, ioredis, isLockError, lockManager, locked, memory, mongodb, nodeRedis, quorum, respond, singleFlight, subscribe, upstash, virtualClock };
export type { AbortSignalLike, AcquireOptions, AsyncMethod, Clock, CommandOptions, Commands, ConformanceOptions, DatabaseOptions, DatabaseTransport, DiagnosticsChannel, DiagnosticsChannels, DurableObjectOptions, Duration, Fault, FaultOptions, FaultyRequest, FaultyTransport, Fetch, HolderCondition, InstrumentOptions, Instrumentation, IoredisClient, IoredisCluster, IoredisOptions, IoredisPipeline, Lease, Lock, LockErrorByCode, LockErrorCode, LockEvent, LockEventBase, LockFailureEvent, LockGrantedCallback, LockHolder, LockInfo, LockLossEvent, LockManager, LockManagerSnapshot, LockMode, LockOptions, LockProgressEvent, LockSnapshot, LockedDecorator, LockedOptions, Locks, LocksNamespace, LocksOptions, LocksResponse, LostReason, MemoryEntry, MemoryOptions, MemoryTransport, MongoDatabase, MongoOptions, MongooseConnection, Named, NodeRedisClient, NodeRedisCluster, NodeRedisOptions, NodeRedisSentinel, Quorum, QuorumOptions, RequestOptions, Requesting, RespondOptions, RetryOptions, Send, SerializedLease, SharedLease, Signal, SingleFlightOptions, SkipOption, Timer, TransactionOf, TransactionOptions, Transport, Upstash, UpstashClient, UpstashOptions, VirtualClock, WaitUntil, Wakeups, WrapOptions };
