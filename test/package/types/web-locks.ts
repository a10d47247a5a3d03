/** Type-checked but never run: our lock manager is assignable to the type of `navigator.locks`. */
import { expectTypeOf } from "vitest";
import type { Locks } from "../../../src/index.ts";
import { lockManager } from "../../../src/web-locks.ts";

declare const locks: Locks;
const manager = lockManager(locks);
manager satisfies LockManager;

expectTypeOf(manager.request("x", (lock) => lock?.name)).toEqualTypeOf<Promise<string | undefined>>();
expectTypeOf(manager.request("x", { mode: "shared" }, async () => 1)).toEqualTypeOf<Promise<number>>();
manager.request("x", (lock) => expectTypeOf(lock).toExtend<Lock | null>());
// Values that are declared with the platform's types are accepted.
declare const callback: LockGrantedCallback<Promise<number>>;
declare const options: LockOptions;
expectTypeOf(manager.request("x", options, callback)).toEqualTypeOf<Promise<number>>();

// @ts-expect-error: no such option
manager.request("x", { ttl: "1m" }, () => {});
// @ts-expect-error: no such mode
manager.request("x", { mode: "read" }, () => {});
