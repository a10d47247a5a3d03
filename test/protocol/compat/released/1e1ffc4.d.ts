import { Tracer, Meter } from '@opentelemetry/api';

interface RetryOptions {
    min?: number | undefined;
    max?: number | undefined;
    factor?: number | undefined;
    jitter?: number | undefined;
}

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
}
interface LockLossEvent extends LockEventBase {
    type: "lost";
    reason: LostReason;
    during?: undefined;
    error: LockLostError;
}
interface LockFailureEvent extends LockEventBase {
    type: "failed";
    reason?: undefined;
    during: "acquire" | "renew" | "release" | "clean-up";
    error: LockBackendError;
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
    steal?: boolean | undefined;
}
interface RequestOptions extends AcquireOptions {
    ifAvailable?: boolean | undefined;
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

interface Wakeups {
    listen(channel: string, onMessage: (message: string) => void): Promise<() => void>;
}
interface Transport {
    set(key: string, value: string, options: {
        nx: true;
        px: number;
    }): Promise<unknown>;
    eval(script: string, keys: string[], args: string[]): Promise<unknown>;
    deleteIf?(key: string, value: string): Promise<unknown>;
    sharesProcess?: boolean;
    nodes?(): Transport[];
    wakeups?: Wakeups;
}

interface LockHolder {
    owner: string | undefined;
    fence: number | undefined;
    remaining: number;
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
    name: string | ((...args: Args) => string);
}
interface Locks extends AsyncDisposable {
    request<T>(name: string, callback: (lease: Lease) => T): Promise<Awaited<T>>;
    request<T>(name: string, options: RequestOptions & {
        ifAvailable?: false | undefined;
    }, callback: (lease: Lease) => T): Promise<Awaited<T>>;
    request<T>(name: string, options: RequestOptions, callback: (lease: Lease | null) => T): Promise<Awaited<T>>;
    acquire(name: string, options?: AcquireOptions): Promise<Lease>;
    tryAcquire(name: string, options?: AcquireOptions): Promise<Lease | null>;
    query(name: string): Promise<LockSnapshot>;
    list(): AsyncIterable<LockSnapshot>;
    restore(serialized: SerializedLease, options?: AcquireOptions): Lease;
    forceRelease(name: string): Promise<boolean>;
    wrap<This, Args extends unknown[], Result>(fn: (this: This, ...args: Args) => Result, options: WrapOptions<Args>): (this: This, ...args: Args) => Promise<Awaited<Result>>;
    withOptions(overrides: AcquireOptions): Locks;
    close(options?: {
        grace?: Duration | undefined;
    }): Promise<void>;
}

interface QuorumOptions {
    quorum?: number | undefined;
    timeout?: Duration | undefined;
    maxTtl?: Duration | undefined;
}
interface Quorum {
    readonly size: number;
    readonly majority: number;
    open(clock: Clock): object;
}
declare function quorum(stores: readonly Transport[], options?: QuorumOptions): Quorum;

declare function createLocks(transport: Transport | Quorum, defaults?: LocksOptions): Locks;

declare class SingleFlightError extends Error {
    readonly name = "SingleFlightError";
    readonly code = "FAILED";
    readonly lockName: string;
    constructor(lockName: string, options?: {
        cause?: unknown;
    });
}
interface SingleFlightOptions<Value, Result> extends Omit<AcquireOptions, "fence" | "fair"> {
    keep: Duration | ((value: Value) => Duration);
    encode?: ((value: Value) => string | Promise<string>) | undefined;
    decode?: ((text: string) => Result | Promise<Result>) | undefined;
    onFailure?: "retry" | "fail" | undefined;
    share?: boolean | undefined;
}
declare function singleFlight<Value, Result = Awaited<Value>>(locks: Locks, name: string, options: SingleFlightOptions<Awaited<Value>, Result>, compute: (lease: Lease) => Value): Promise<Result>;

interface LockedOptions<Self, Args extends unknown[]> extends AcquireOptions {
    name: string | ((this: Self, ...args: Args) => string);
    locks: Locks | ((self: Self) => Locks);
}
type AsyncMethod = (...args: any) => Promise<unknown>;
type Named<Method extends AsyncMethod, Args extends unknown[]> = Parameters<Method> extends [...Args, ...unknown[]] ? Method : never;
interface LockedDecorator<Self, Args extends unknown[]> {
    <This extends Self, Method extends AsyncMethod>(method: Method & Named<Method, Args>, context: ClassMethodDecoratorContext<This, Method>): Method;
    <This extends Self, Method extends AsyncMethod>(target: This, key: string | symbol, descriptor: TypedPropertyDescriptor<Method> & TypedPropertyDescriptor<Named<Method, Args>>): void;
}
declare function locked<Self, Args extends unknown[] = []>(options: LockedOptions<Self, Args>): LockedDecorator<Self, Args>;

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
    advance(ms: number): Promise<void>;
    runUntilSettled<T>(promise: Promise<T>): Promise<T>;
    jumpWall(ms: number): void;
    block(ms: number): void;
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

type Send = (args: string[]) => Promise<unknown>;
interface CommandOptions {
    nodes?: (() => Send[]) | undefined;
    listen?: Wakeups["listen"] | undefined;
}
declare function command(send: Send, options?: CommandOptions): Transport;

interface IoredisClient {
    call(command: string, ...args: string[]): Promise<unknown>;
    options?: {
        keyPrefix?: string | undefined;
    };
    duplicate?(...options: never[]): unknown;
}
interface IoredisCluster extends IoredisClient {
    nodes(role: "master"): IoredisClient[];
}
interface IoredisOptions {
    wakeups?: boolean | undefined;
}
declare function ioredis(client: IoredisClient | IoredisCluster, options?: IoredisOptions): Transport;
declare function ioredis(client: IoredisClient | IoredisCluster, index: number): Transport;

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
declare function memory({ clock }?: MemoryOptions): MemoryTransport;

interface NodeRedisClient {
    sendCommand(args: string[]): Promise<unknown>;
    duplicate?(...options: never[]): unknown;
    execute?(...task: never[]): unknown;
}
interface NodeRedisCluster {
    sendCommand(firstKey: string | undefined, isReadonly: boolean, args: string[]): Promise<unknown>;
    masters: {
        id: string;
    }[];
    nodeClient(node: any): any;
}

interface NodeRedisOptions {
    wakeups?: boolean | undefined;
}
declare function nodeRedis(client: NodeRedisClient | NodeRedisCluster, options?: NodeRedisOptions): Transport;
declare function nodeRedis(client: NodeRedisClient | NodeRedisCluster, index: number): Transport;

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
}
interface Upstash {
    (options: UpstashOptions | UpstashClient): Transport;
    fromEnv(env: object): Transport;
}
declare const upstash: Upstash;

declare function subscribe({ url, token, timeout, fetch: own }: UpstashOptions): Wakeups;

export { LockBackendError, LockClosedError, LockError, LockLostError, LockOptionsError, LockTimeoutError, SingleFlightError, command, conformance, createLocks, dateClock, diagnostics, faulty, instrument, ioredis, isLockError, locked, memory, nodeRedis, quorum, singleFlight, subscribe, upstash, virtualClock };
export type { AbortSignalLike, AcquireOptions, AsyncMethod, Clock, CommandOptions, Commands, ConformanceOptions, DiagnosticsChannel, DiagnosticsChannels, Duration, Fault, FaultOptions, FaultyRequest, FaultyTransport, Fetch, InstrumentOptions, Instrumentation, IoredisClient, IoredisCluster, IoredisOptions, Lease, LockErrorByCode, LockErrorCode, LockEvent, LockEventBase, LockFailureEvent, LockHolder, LockLossEvent, LockProgressEvent, LockSnapshot, LockedDecorator, LockedOptions, Locks, LocksOptions, LostReason, MemoryEntry, MemoryOptions, MemoryTransport, Named, NodeRedisClient, NodeRedisCluster, NodeRedisOptions, Quorum, QuorumOptions, RequestOptions, RetryOptions, Send, SerializedLease, Signal, SingleFlightOptions, Timer, Transport, Upstash, UpstashClient, UpstashOptions, VirtualClock, WaitUntil, Wakeups, WrapOptions };
