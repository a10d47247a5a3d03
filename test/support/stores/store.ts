import { onTestFinished } from "vitest";
import { createLocks, type Locks, type LocksOptions, type Transport } from "../../../src/index.ts";

export interface Connection {
  transport: Transport;
  close(): Promise<void>;
}

/** A backend that keeps locks in rows, as the scenarios in this folder need it. */
export interface Store<Server extends StoreServer = StoreServer> {
  /** A module whose `connect(url)` returns a new {@link Connection}. Child processes import it too. */
  client: URL;
  /** Returns the running server, which listens on 127.0.0.1. */
  server(): Server;
}

export interface StoreServer {
  url: string;
  port: number;
  pause(): Promise<void>;
  resume(): Promise<void>;
  crash(): Promise<void>;
  start(): Promise<void>;
}

/** Creates locks that are closed, together with their connection, when the test ends. */
export function locksOver({ transport, close }: Connection, options?: LocksOptions): Locks {
  const locks = createLocks(transport, { commandTimeout: "30s", ...options });
  onTestFinished(() => locks.close().finally(close));
  return locks;
}

/** Creates locks with a client of their own, like another process. */
export async function locksIn(store: Store, options?: LocksOptions, url: string = store.server().url): Promise<Locks> {
  const { connect } = await import(store.client.href);
  return locksOver(connect(url), options);
}

export async function listLockNames(locks: Locks): Promise<string[]> {
  const names: string[] = [];
  for await (const { name } of locks.list()) names.push(name);
  return names.sort();
}
