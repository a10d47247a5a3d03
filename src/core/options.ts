// The parser of each option.
import type { Clock } from "../api/clock.ts";
import { LockOptionsError } from "../api/errors.ts";
import type { LockEvent } from "../api/events.ts";
import type {
  AcquireOptions,
  LocksOptions,
  RequestOptions,
  RetryOptions,
  SkipOption,
  WaitUntil,
} from "../api/options.ts";
import type { Signal } from "../api/signal.ts";
import { isWellFormedWithin } from "../protocol/keys.ts";
import { DEFAULT_RETRY } from "./backoff.ts";
import { DAY } from "./duration.ts";
import {
  asWholeNumber,
  checkRange,
  readDuration,
  readObject,
  readTtl,
  rejectIfAmbiguous,
  rejectOption,
} from "./validation.ts";

/** The options that the application passed, validated and with durations in milliseconds. */
export interface RawOptions {
  ttl?: number;
  wait?: number;
  maxOutage?: number;
  maxAttempts?: number;
  retry?: Required<RetryOptions> | ((attempt: number) => number);
  commandTimeout?: number;
  renew?: boolean;
  maxHold?: unknown;
  minHold?: number;
  fair?: boolean;
  fence?: boolean;
  owner?: string;
  signal?: Signal;
  waitUntil?: WaitUntil;
  mode?: "exclusive" | "shared";
  limit?: number;
  steal?: boolean;
  ifAvailable?: boolean;
  skipIfHeld?: boolean;
  prefix?: string;
  clock?: Clock;
  onEvent?: (event: LockEvent) => void;
}

function readRetry(retry: unknown): NonNullable<RawOptions["retry"]> {
  if (typeof retry === "function") return retry as (attempt: number) => number;

  const given = readObject(retry, "retry", Object.keys(DEFAULT_RETRY)) as RetryOptions;
  const { min = DEFAULT_RETRY.min } = given;
  const merged = { ...DEFAULT_RETRY, max: Math.max(DEFAULT_RETRY.max, min), ...given } as Required<RetryOptions>;

  for (const [name, value] of Object.entries(merged)) {
    const least = name === "factor" ? 1 : name === "max" ? min : 0;
    checkRange(`retry.${name}`, value, value, least, name === "jitter" ? 1 : DAY, "a number");
  }
  return merged;
}

function readWaitUntil(value: WaitUntil, name: string): WaitUntil {
  if (typeof (Object(value).waitUntil ?? value) !== "function") {
    rejectOption(name, value, "a function, or an object with a waitUntil method");
  }
  if (typeof value === "function" && isUnboundMethod(value)) {
    throw new LockOptionsError(
      "waitUntil cannot be called without its object. Pass the object instead: waitUntil: ctx.",
    );
  }
  return value;
}

/**
 * Whether this is a `waitUntil` method that throws when detached from its object, as `ctx.waitUntil` does. Only methods
 * and native functions of that name are probed, including an application's own method. Other functions are not, because
 * they may count their calls or only work inside a request.
 */
function isUnboundMethod(waitUntil: (promise: Promise<unknown>) => unknown): boolean {
  if (waitUntil.name !== "waitUntil" || !/^waitUntil\(|\[native code]/.test(String(waitUntil))) return false;
  try {
    waitUntil(Promise.resolve());
    return false;
  } catch (error) {
    return error instanceof TypeError;
  }
}

type OptionParser = (value: never, name: string) => unknown;

const createDurationParser =
  (min: number, max: number): OptionParser =>
  (value, name) =>
    readDuration(name, value, min, max);

/** Validates an option that needs no conversion. */
const createValidator =
  (isValid: (value: never) => unknown, expected: string): OptionParser =>
  (value, name) =>
    isValid(value) ? value : rejectOption(name, value, expected);

const readBoolean = createValidator((value) => typeof value === "boolean", "a boolean");

/** The parsers for options that every call accepts. The type requires an entry for each documented option. */
const OPTION_PARSERS: Record<keyof AcquireOptions, OptionParser> = {
  ttl: readTtl,
  wait: createDurationParser(0, Infinity),
  maxOutage(value, name) {
    rejectIfAmbiguous(name, value);
    return readDuration(name, value, 1, Infinity);
  },
  maxAttempts: (value, name) => checkRange(name, value, asWholeNumber(value), 1, Infinity, "an integer"),
  retry: readRetry,
  commandTimeout: createDurationParser(1, DAY),
  renew: readBoolean,
  // Parsed in `resolveSettings`, because it must not be less than the TTL.
  maxHold: (value) => value,
  minHold(value, name) {
    // MIN_HOLD=40 would let a cron job run twice. Small numbers stay valid, because applications compute them.
    if (typeof value === "string") rejectIfAmbiguous(name, value);
    return readDuration(name, value, 0, DAY);
  },
  fair: readBoolean,
  fence: readBoolean,
  owner: createValidator((value) => isWellFormedWithin(value, 256), "a well-formed string of at most 256 bytes"),
  signal: createValidator(
    (value: Signal | null) =>
      value === null || (typeof value.aborted === "boolean" && typeof value.addEventListener === "function"),
    "an AbortSignal",
  ),
  waitUntil: readWaitUntil,
  mode: createValidator((value) => value === "exclusive" || value === "shared", '"exclusive" or "shared"'),
  limit: (value, name) => checkRange(name, value, asWholeNumber(value), 1, Infinity, "an integer"),
  steal: readBoolean,
};

/** Options that only some functions accept. */
const METHOD_OPTIONS: Record<
  Exclude<keyof (RequestOptions & SkipOption & LocksOptions), keyof AcquireOptions>,
  OptionParser
> = {
  ifAvailable: readBoolean,
  skipIfHeld: readBoolean,
  prefix: createValidator((value) => isWellFormedWithin(value, 1024), "a well-formed string of at most 1024 bytes"),
  clock: (value) => value,
  onEvent: createValidator((value) => typeof value === "function", "a function"),
};

const OPTION_NAMES = /* @__PURE__ */ Object.keys(OPTION_PARSERS);

const NO_OPTIONS: RawOptions = {};

/** Validates a call's options. `extraNames` lists extra options that this call accepts. */
export function readOptions(options: unknown, extraNames: readonly string[] = []): RawOptions {
  if (options === undefined) return NO_OPTIONS;

  const given = readObject(options, "options", [...OPTION_NAMES, ...extraNames]) as Record<string, unknown>;
  for (const name in given) {
    const read =
      OPTION_PARSERS[name as keyof typeof OPTION_PARSERS] ?? METHOD_OPTIONS[name as keyof typeof METHOD_OPTIONS];
    if (read) given[name] = read(given[name] as never, name);
  }
  return given;
}
