/** Type-checked but never run: with `skipIfHeld`, the result may be `undefined` and the lease is never `null`. */
import { expectTypeOf } from "vitest";
import { locked } from "../../../src/decorators.ts";
import type { AcquireOptions, Lease, Locks, RequestOptions, SharedLease, SkipOption } from "../../../src/index.ts";
import { respond } from "../../../src/respond.ts";
import { singleFlight } from "../../../src/single-flight.ts";

declare const locks: Locks;
declare const maybe: boolean | undefined;
declare const annotated: AcquireOptions & SkipOption;
declare const released: RequestOptions;
const inferred = { skipIfHeld: true, minHold: "50s" };

type Skipped<T> = Promise<T | undefined>;

expectTypeOf(locks.request("x", { skipIfHeld: true }, (lease) => lease)).toEqualTypeOf<Skipped<Lease>>();
expectTypeOf(locks.request(["x", "y"], inferred, (lease) => lease)).toEqualTypeOf<Skipped<Lease>>();
expectTypeOf(locks.request("x", annotated, (lease) => lease)).toEqualTypeOf<Skipped<Lease>>();
expectTypeOf(locks.request("x", { skipIfHeld: maybe }, (lease) => lease)).toEqualTypeOf<Skipped<Lease>>();
expectTypeOf(locks.request("x", { ...inferred, limit: 2 }, (lease) => lease)).toEqualTypeOf<Skipped<SharedLease>>();

expectTypeOf(locks.request("x", { skipIfHeld: false }, () => 1)).toEqualTypeOf<Promise<number>>();
expectTypeOf(locks.request("x", released, () => 1)).toEqualTypeOf<Promise<number>>();

expectTypeOf(locks.wrap(() => 1, { name: "x", skipIfHeld: true })()).toEqualTypeOf<Skipped<number>>();
expectTypeOf(locks.wrap(() => 1, { name: "x", ...annotated })()).toEqualTypeOf<Skipped<number>>();
expectTypeOf(locks.wrap(() => 1, { name: "x", skipIfHeld: false })()).toEqualTypeOf<Promise<number>>();

export class Jobs {
  @locked({ name: "x", locks, skipIfHeld: true })
  async report(): Promise<void> {}

  // @ts-expect-error: a skipped call resolves to undefined, which the return type does not allow
  @locked({ name: "x", locks, ...inferred })
  async count(): Promise<number> {
    return 1;
  }
}

// @ts-expect-error: the callback either is skipped or receives null
locks.request("x", { skipIfHeld: true, ifAvailable: true }, () => 1);
// @ts-expect-error: it has to return a lease
locks.acquire("x", { skipIfHeld: true });
// @ts-expect-error: it has to return a response
respond(locks, "x", { skipIfHeld: true }, () => new Response());
// @ts-expect-error: it has to return a result
singleFlight(locks, "x", { keep: "1m", skipIfHeld: true }, () => 1);
