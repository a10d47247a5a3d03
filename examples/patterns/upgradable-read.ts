import type { Lease, Locks } from "holdfast";

export interface UpgradableRead extends Pick<Lease, "signal" | "fence"> {
  /**
   * Waits for the other readers to finish, and excludes them during `write`,
   * whose signal aborts if either lock is lost. Always await it.
   */
  upgrade<T>(write: (options: Pick<Lease, "signal">) => Promise<T>): Promise<T>;
}

/**
 * Runs `work` alongside plain readers, which lock `name` with `mode: "shared"`.
 * Every writer must use this function, because only the outer lock keeps the
 * data from changing before an upgrade. Needs `AbortSignal.any`.
 */
export async function withUpgradableRead<T>(
  locks: Locks,
  name: string,
  work: (read: UpgradableRead) => Promise<T>,
): Promise<T> {
  return locks.request(`writer:${name}`, { wait: "5m" }, (writerLease) => {
    const { signal, fence } = writerLease;

    const upgrade: UpgradableRead["upgrade"] = (write) =>
      locks.request(name, { wait: "2m", signal }, async (lease) => {
        // If the outer lock has disappeared, what `work` read may be stale.
        if (!(await writerLease.verify())) throw signal.reason;

        return write({ signal: AbortSignal.any([signal, lease.signal]) });
      });

    return work({ signal, fence, upgrade });
  });
}
