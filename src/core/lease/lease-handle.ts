import { LockOptionsError } from "../../api/errors.ts";
import type { Lease, SerializedLease } from "../../api/lease.ts";
import type { Duration } from "../../api/options.ts";
import type { Signal } from "../../api/signal.ts";
import { ownerOf, termsOf } from "../../protocol/token.ts";
import { asyncDisposeAccessors, type Dispose } from "../disposable.ts";
import { DAY } from "../duration.ts";
import { readTtl, rejectLongRenewedTtl } from "../validation.ts";
import { confirmRestored } from "./confirmation.ts";
import type { Hold } from "./hold.ts";
import { HOLD } from "./hold-of.ts";
import { sendDespiteStaleClock } from "./stale-clock.ts";
import { UsingBlock } from "./using-block.ts";

const modeOf = ({ first }: Hold) => (termsOf(first.claim.token).isShared ? "shared" : "exclusive");

function refresh<T>(hold: Hold, request: () => Promise<T>): Promise<T> {
  const send = () => sendDespiteStaleClock(hold, request);
  return hold.isUnconfirmed ? confirmRestored(hold, send) : send();
}

const METHODS = {
  // Rounds up, so that 0 always means that the lease has ended. The allowance for drift covers the fraction.
  remaining: (hold: Hold) => Math.ceil(hold.timeLeft()),
  async extend(hold: Hold, given?: Duration): Promise<number> {
    const ttl = given === undefined ? hold.first.ttl : readTtl(given);
    if (hold.first.settings.renew) rejectLongRenewedTtl(ttl);
    return refresh(hold, () => hold.extend(ttl));
  },
  verify: (hold: Hold) => refresh(hold, () => hold.verify()),
  async release(hold: Hold): Promise<boolean> {
    // The timers of a release let the process exit, so this one keeps it alive for up to a day of retries.
    const timer = hold.context.clock.timer(DAY, () => {});
    try {
      return await hold.release();
    } finally {
      timer.cancel();
    }
  },
  handOver(hold: Hold): SerializedLease {
    if (!hold.usable()) throw hold.lossError();
    return hold.handOver();
  },
  toJSON: (hold: Hold) => ({
    name: hold.first.keys.name,
    owner: ownerOf(hold.first.claim.token),
    mode: modeOf(hold),
    expiresAt: hold.expiresAt(),
  }),
};

const METHOD_LIST = /* @__PURE__ */ Object.entries<(hold: Hold, ...args: never[]) => unknown>(METHODS);

/** Tells the locks that a block is going to release them, and returns the function with which it does so. */
function enterUsingBlock(hold: Hold): Dispose {
  const known = hold.first.usingBlock?.getDisposal();
  if (known) return known;

  const dispose = async () => void (await hold.releaseQuietly());
  const usingBlock = new UsingBlock(dispose);
  for (const lock of hold.locks) lock.usingBlock = usingBlock;
  return dispose;
}

/** Decides what `console.log` prints in Node.js, Deno, Bun and workerd. */
const INSPECT = /* @__PURE__ */ Symbol.for("nodejs.util.inspect.custom");

/**
 * The lease object that the application receives. Logging or copying it must not leak the token, so it references its
 * lock through a function and has no enumerable properties.
 */
class LeaseHandle {
  declare readonly [HOLD]: () => Hold;

  constructor(hold: Hold) {
    Object.defineProperty(this, HOLD, { value: () => hold });

    // Each lease has its own methods, so that applications can destructure them and tests can spy on them.
    for (const [name, method] of METHOD_LIST) {
      const value = (...args: never[]) => method(hold, ...args);
      Object.defineProperty(this, name, { value, writable: true, configurable: true });
    }
  }

  [INSPECT](): object {
    // A deep copy can have this prototype without the lock.
    if (!this[HOLD]) return {};
    return METHODS.toJSON(this[HOLD]());
  }

  get name(): string {
    return this[HOLD]().first.keys.name;
  }
  get names(): readonly string[] {
    const { names, first } = this[HOLD]();
    return names ?? [first.keys.name];
  }
  get token(): string {
    return this[HOLD]().first.claim.token;
  }
  get owner(): string | undefined {
    return ownerOf(this[HOLD]().first.claim.token);
  }
  get mode(): "exclusive" | "shared" {
    return modeOf(this[HOLD]());
  }
  get fence(): number {
    const { fence, keys } = this[HOLD]().first;
    if (fence) return fence;
    throw new LockOptionsError(
      'This lease has no fencing token because it was acquired with fence: false, or restored without its "fence".',
      { lockName: keys.name },
    );
  }
  get expiresAt(): number {
    return this[HOLD]().expiresAt();
  }
  get held(): boolean {
    return this[HOLD]().isHeld();
  }
  get signal(): Signal {
    return this[HOLD]().signal();
  }
}

/** The accessors go on the prototype, because defining them for each lease would slow down every call. */
function withDisposal(handle: typeof LeaseHandle): typeof LeaseHandle {
  const accessors = asyncDisposeAccessors((lease: LeaseHandle) => enterUsingBlock(lease[HOLD]()));
  Object.defineProperties(handle.prototype, accessors);
  return handle;
}

const DisposableLeaseHandle = /* @__PURE__ */ withDisposal(LeaseHandle);

export function createLeaseHandle(hold: Hold): Lease {
  return new DisposableLeaseHandle(hold) as unknown as Lease;
}
