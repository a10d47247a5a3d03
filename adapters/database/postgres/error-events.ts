// pg emits an error when a connection drops, which crashes the process unless someone listens. The next statement
// reports it.
import { createMethodCheck } from "../query.ts";

type Listener = () => void;

interface Emitter {
  listeners(event: "error"): Listener[];
  on(event: "error", listener: Listener): Emitter;
  off(event: "error", listener: Listener): Emitter;
}

/** Forwards server messages and socket events to a pg client. */
export interface PgProtocolEmitter {
  emit(event: string, ...args: unknown[]): boolean;
}

/**
 * Marks the functions of this file for all copies of holdfast, so that a hot reload adds no more of them. A mark on the
 * client would outlive a listener that the application has removed.
 */
const IGNORES_ERRORS: unique symbol = /* @__PURE__ */ Symbol.for("holdfast.ignoresErrors");

const ignoreError: Listener = /* @__PURE__ */ Object.assign(() => {}, { [IGNORES_ERRORS]: true });

/** Gives a pool or a client the one listener that all copies of holdfast share. */
export function ignoreErrorEvents(client: unknown): void {
  const has = createMethodCheck(client);
  if (!has("off")) return;

  const emitter = client as Emitter;
  const listeners = has("listeners") ? emitter.listeners("error") : [];
  const listener = listeners.find((each) => IGNORES_ERRORS in each) ?? ignoreError;
  emitter.off("error", listener).on("error", listener);
}

/** For a client that we cannot reach. Without an error listener, it throws from these events of its wire. */
export function surviveDisconnect(wire: PgProtocolEmitter): void {
  if (IGNORES_ERRORS in wire.emit) return;

  const emit = wire.emit.bind(wire);
  function emitSafely(event: string, ...args: unknown[]): boolean {
    try {
      return emit(event, ...args);
    } catch (error) {
      if (!["error", "errorMessage", "end"].includes(event)) throw error;
      return true;
    }
  }
  wire.emit = Object.assign(emitSafely, { [IGNORES_ERRORS]: true });
}
