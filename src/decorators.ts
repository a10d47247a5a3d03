/**
 * A decorator that runs methods under a lock.
 *
 * @module holdfast/decorators
 */
import { LockOptionsError } from "./api/errors.ts";
import type { Locks } from "./api/locks.ts";
import type { AcquireOptions } from "./api/options.ts";

/** The part of {@link Locks} that the decorator uses. */
export interface Requesting {
  /** As in {@link Locks}. */
  request<T>(
    name: string | readonly string[],
    options: AcquireOptions,
    callback: (lease?: unknown) => T,
  ): Promise<Awaited<T>>;
}

/** Options of {@link locked}, besides those of a lock. */
export interface LockedOptions<Self, Args extends unknown[]> extends AcquireOptions {
  /** The name of the lock, or a function from the arguments of the call to it, whose `this` is the object. */
  name: string | ((this: Self, ...args: Args) => string);
  /** The locks, or a function from the object to its locks, which runs at each call. */
  locks: Requesting | ((self: Self) => Requesting);
  /**
   * Do not wait: if another caller holds the lock, the call resolves to `undefined` without running the method.
   * @default false
   */
  ifAvailable?: boolean | undefined;
}

/** A method that {@link locked} can decorate. It returns a promise, as the decorated method does. */
// biome-ignore lint/suspicious/noExplicitAny: of a method that is generic, nothing else keeps its type
export type AsyncMethod = (...args: any) => Promise<unknown>;

/**
 * The method, if the function `name` accepts the arguments of its calls, and if its promise may resolve to `Skipped`;
 * otherwise `never`, which the compiler refuses.
 */
export type Named<Method extends AsyncMethod, Args extends unknown[], Skipped = never> =
  Parameters<Method> extends [...Args, ...unknown[]]
    ? [Skipped] extends [Awaited<ReturnType<Method>>]
      ? Method
      : never
    : never;

/** The decorator that {@link locked} returns. It also works under `experimentalDecorators`. */
export interface LockedDecorator<Self, Args extends unknown[], Skipped = never> {
  /** As a standard decorator. */
  <This extends Self, Method extends AsyncMethod>(
    method: Method & Named<Method, Args, Skipped>,
    context: ClassMethodDecoratorContext<This, Method>,
  ): Method;
  /** Under `experimentalDecorators`. */
  <This extends Self, Method extends AsyncMethod>(
    target: This,
    key: string | symbol,
    descriptor: TypedPropertyDescriptor<Method> & TypedPropertyDescriptor<Named<Method, Args, Skipped>>,
  ): void;
}

/**
 * Runs each call of a method under a lock. The method must return a promise. Works as a standard decorator (TypeScript 5,
 * esbuild, Babel) and under `experimentalDecorators`, as in NestJS. Two calls run the method twice, one after the other. A
 * call rejects as {@link Locks.request} does. What decorators below it (`@Cron`, `@Get`) have put on the method stays there.
 *
 * @param options The name, the locks, and the options of a lock, as for `request`.
 * @throws {LockOptionsError} if it does not decorate a method, or if an option is wrong: when the class is defined, or, if
 *   `locks` is a function, when the method is called.
 * @example
 * ```ts
 * import type { Locks } from "holdfast";
 * import { locked } from "holdfast/decorators";
 *
 * class Invoices {
 *   readonly locks: Locks;
 *
 *   constructor(locks: Locks) {
 *     this.locks = locks;
 *   }
 *
 *   @locked({ name: (id: number) => `invoice:${id}`, locks: (self: Invoices) => self.locks, ttl: "1m" })
 *   async charge(id: number): Promise<string> {
 *     return charge({ invoice: id });
 *   }
 * }
 *
 * await new Invoices(locks).charge(42);
 * ```
 */
export function locked<Self, Args extends unknown[] = []>(
  options: LockedOptions<Self, Args> & { ifAvailable?: false | undefined },
): LockedDecorator<Self, Args>;
/**
 * With `ifAvailable: true`: one attempt, and no wait. If another caller holds the lock, the call resolves to `undefined`
 * without running the method.
 */
export function locked<Self, Args extends unknown[] = []>(
  options: LockedOptions<Self, Args>,
): LockedDecorator<Self, Args, undefined>;
export function locked<Self, Args extends unknown[] = []>(
  options: LockedOptions<Self, Args>,
): LockedDecorator<Self, Args> {
  const { name, locks, ...rest } = options;
  if (typeof locks !== "function" && !Object(locks).request)
    throw new LockOptionsError("@locked needs locks, or a function that returns the locks for an instance.");
  // Refuses wrong options now, and not at the first call.
  if (typeof locks !== "function")
    (locks as Partial<Locks>).wrap?.(() => {}, { name: typeof name === "function" ? () => "" : name, ...rest });

  function under(method: unknown): (this: Self, ...args: Args) => Promise<unknown> {
    if (typeof method !== "function") throw new LockOptionsError("@locked can only decorate methods.");
    return like(method, async function (this: Self, ...args: Args): Promise<unknown> {
      const through = typeof locks === "function" ? locks(this) : locks;
      const called = typeof name === "function" ? name.apply(this, args) : name;
      return through.request(called, rest, (lease) => {
        if (rest.ifAvailable && lease === undefined)
          throw new LockOptionsError('With "ifAvailable", these locks must pass the lease or null to the callback.');
        return lease === null ? undefined : method.apply(this, args);
      });
    });
  }

  return ((method: unknown, context: unknown, descriptor?: PropertyDescriptor) => {
    if (!descriptor) return under(Object(context).kind === "method" ? method : undefined);
    descriptor.value = under(descriptor.value);
  }) as LockedDecorator<Self, Args>;
}

/** The functions that `reflect-metadata` adds to `Reflect`: older decorators store there what a framework looks up. */
interface Metadata {
  getOwnMetadataKeys?(target: object): unknown[];
  getOwnMetadata(key: unknown, target: object): unknown;
  defineMetadata(key: unknown, value: unknown, target: object): void;
}

/** Properties that cannot be copied from one function to another. */
const OWN_PROPERTIES: readonly unknown[] = ["prototype", "arguments", "caller"];

/** Copies the method's name and length, and what decorators below this one have put on it: frameworks look for them. */
function like<Made extends object>(method: object, made: Made): Made {
  for (const key of Reflect.ownKeys(method)) {
    if (OWN_PROPERTIES.includes(key)) continue;
    Object.defineProperty(made, key, Object.getOwnPropertyDescriptor(method, key) as PropertyDescriptor);
  }
  const metadata = Reflect as unknown as Metadata;
  for (const key of metadata.getOwnMetadataKeys?.(method) ?? [])
    metadata.defineMetadata(key, metadata.getOwnMetadata(key, method), made);
  return made;
}
