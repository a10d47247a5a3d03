// The parser of each option.
import type { Clock } from "../api/clock.ts";
import { LockOptionsError } from "../api/errors.ts";
import type { LockEvent } from "../api/events.ts";
import type { AcquireOptions, LocksOptions, RequestOptions, SkipOption, WaitUntil } from "../api/options.ts";
import type { Signal } from "../api/signal.ts";
import { isWellFormedWithin } from "../protocol/keys.ts";
import { DAY } from "./duration.ts";
import { mergeRetry, type Retry } from "./retry-options.ts";
import {
  asWholeNumber,
  checkRange,
  readDuration,
  readObject,
  readTtl,
  rejectIfAmbiguous,
  rejectIfSeconds,
  rejectInherited,
  rejectOption,
} from "./validation.ts";

/** Each permit is a member of a set, which every renewal writes. */
const MAX_WEIGHT = 100;

/** The options that the application passed, validated and with durations in milliseconds. */
export interface RawOptions {
  ttl?: number;
  wait?: number;
  maxOutage?: number;
  maxAttempts?: number;
  retry?: Retry;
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
  weight?: number | undefined;
  steal?: boolean;
  ifAvailable?: boolean;
  skipIfHeld?: boolean;
  prefix?: string;
  clock?: Clock;
  onEvent?: (event: LockEvent) => void;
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
  ttl(value, name) {
    rejectIfSeconds(name, value);
    return readTtl(value);
  },
  wait: createDurationParser(0, Infinity),
  maxOutage(value, name) {
    rejectIfAmbiguous(name, value);
    return readDuration(name, value, 1, Infinity);
  },
  maxAttempts: (value, name) => checkRange(name, value, asWholeNumber(value), 1, Infinity, "an integer"),
  // Parsed in `applyOptions`, because it inherits the fields that it omits.
  retry: (value) => value,
  commandTimeout: createDurationParser(1, DAY),
  renew: readBoolean,
  // Parsed in `resolveSettings`, because it is compared with the TTL.
  maxHold: (value) => value,
  minHold(value, name) {
    rejectIfSeconds(name, value);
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
  weight: (value, name) => checkRange(name, value, asWholeNumber(value), 1, MAX_WEIGHT, "an integer"),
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

/** Validates options, and returns the defaults overridden by them. `extraNames` lists extra options that are accepted. */
export function applyOptions(defaults: RawOptions, options: unknown, extraNames: readonly string[] = []): RawOptions {
  if (options === undefined) return defaults;

  const given = readObject(options, "options", [...OPTION_NAMES, ...extraNames]) as Record<string, unknown>;
  for (const name in given) {
    const read =
      OPTION_PARSERS[name as keyof typeof OPTION_PARSERS] ?? METHOD_OPTIONS[name as keyof typeof METHOD_OPTIONS];
    if (read) given[name] = read(given[name] as never, name);
  }
  if ("retry" in given) given.retry = mergeRetry(defaults.retry, given.retry);
  // Nothing else could turn an inherited weight off.
  if (given.mode === "exclusive") return { ...defaults, weight: undefined, ...given };
  return { ...defaults, ...given };
}

/** For a function that copies its options before they are validated, which drops the inherited ones. */
export function rejectInheritedOptions(options: unknown): void {
  rejectInherited(options, [...OPTION_NAMES, ...Object.keys(METHOD_OPTIONS)]);
}
