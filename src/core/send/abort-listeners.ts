import type { Signal } from "../../api/signal.ts";

interface Listeners {
  callbacks: Set<() => void>;
  listener: () => void;
}

/**
 * Runtimes warn about a leak when a signal has more than ten listeners, so we add one listener per signal and dispatch
 * to the callbacks ourselves.
 */
const listenersBySignal = new WeakMap<Signal, Listeners>();

function listenersOf(signal: Signal): Listeners {
  const known = listenersBySignal.get(signal);
  if (known) return known;

  const callbacks = new Set<() => void>();
  const listener = () => {
    for (const callback of [...callbacks]) callback();
  };
  const listeners = { callbacks, listener };

  listenersBySignal.set(signal, listeners);
  signal.addEventListener("abort", listener);
  return listeners;
}

/** Calls `callback` when the signal aborts, or immediately if it already has. Returns a function that removes it. */
export function onAbort(signal: Signal | undefined, callback: () => void): () => void {
  if (!signal) return () => {};
  if (signal.aborted) {
    callback();
    return () => {};
  }

  const { callbacks, listener } = listenersOf(signal);
  callbacks.add(callback);
  return () => {
    if (!callbacks.delete(callback) || callbacks.size) return;
    listenersBySignal.delete(signal);
    signal.removeEventListener("abort", listener);
  };
}
