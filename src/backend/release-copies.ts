// Decides whether a release that found no lock proves a loss. See "Release" in docs/internals/protocol.md.
import type { Transport } from "../api/transport.ts";
import type { AnyOutcome } from "../protocol/signatures.ts";
import { classifyForTransport } from "./backend-error.ts";

/** The outcomes of a release script that has not freed the lock. `refused` is about a single-flight result. */
const FREED_NOTHING: readonly unknown[] = ["gone", "forced", "unrecorded", "refused"];

/** Sends one command through an adapter, which calls `onCopy` for each copy that may have reached the backend. */
type CountedCommand = (onCopy: () => void) => Promise<unknown>;

/**
 * The commands of one release to one backend, across `deleteIf`, the script and all retries. Each may have freed the lock
 * until it is cleared, which takes exactly one copy and a response that shows otherwise.
 */
export class ReleaseCopies {
  #uncleared = 0;
  #hasCopy = false;
  #byServer: Map<object, ReleaseCopies> | undefined;

  /** Whether no copy can have freed the lock, so that one which the release has not found was lost before. */
  get freedNothing(): boolean {
    return this.#uncleared === 0;
  }

  /** Whether the adapter has reported a copy, or each of a quorum's has. One that cannot count never does. */
  get isCounted(): boolean {
    if (!this.#byServer) return this.#hasCopy;
    return [...this.#byServer.values()].every((copies) => copies.isCounted);
  }

  /** Each server of a quorum has its own count. */
  on(server: object): ReleaseCopies {
    this.#byServer ??= new Map();
    const copies = this.#byServer.get(server) ?? new ReleaseCopies();
    this.#byServer.set(server, copies);
    return copies;
  }

  /**
   * A script that fails without a copy was never sent. If its adapter just cannot count, the script that finally gets a
   * response has no copy either, and stays uncleared.
   */
  trackScript(transport: Transport, command: CountedCommand): Promise<unknown> {
    const freedNothing = (reply: unknown) => Array.isArray(reply) && FREED_NOTHING.includes(reply[0]);
    return this.#track(transport, command, { freedNothing, mayBeUnsent: true });
  }

  /** A wrapper may count its scripts but not its `deleteIf`, so without a copy this is never cleared. */
  trackDeleteIf(transport: Transport, command: CountedCommand): Promise<unknown> {
    return this.#track(transport, command, { freedNothing: (reply) => reply === 0, mayBeUnsent: false });
  }

  #track(
    transport: Transport,
    command: CountedCommand,
    { freedNothing, mayBeUnsent }: { freedNothing(reply: unknown): boolean; mayBeUnsent: boolean },
  ): Promise<unknown> {
    let copies = 0;
    const onReply = (reply: unknown) => {
      if (copies === 1 && freedNothing(reply)) this.#uncleared--;
    };
    const onError = (thrown: unknown) => {
      const isCleared = copies === 1 ? classifyForTransport(transport, thrown).refused : copies === 0 && mayBeUnsent;
      if (isCleared) this.#uncleared--;
    };

    this.#uncleared++;
    const response = command(() => {
      copies++;
      this.#hasCopy = true;
    });
    response.then(onReply, onError);
    return response;
  }
}

/** Tells a lock that was lost from one that another copy of the release may have freed. */
export function qualifyOutcome<Outcome extends AnyOutcome>(
  outcome: Outcome,
  copies: ReleaseCopies | undefined,
): Outcome | "missing" {
  return outcome === "gone" && copies?.freedNothing ? "missing" : outcome;
}
