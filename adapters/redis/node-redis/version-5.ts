// node-redis 5 writes its queue in a `setImmediate`, even if the socket has been reset in the meantime. It then waits for
// responses that never come, so on its next connection, every command gets another command's response. This file takes
// our commands out of the queue before that write, and fails them like those in flight, so that they are resent.
import { SharedState } from "../../support/shared-state.ts";
import { isSentinel, type NodeRedisClient, type NodeRedisSentinel } from "./client.ts";

// node-redis needs this global too. It is declared because Deno checks this file with the project's own types.
declare function setImmediate(callback: () => void): unknown;

interface Client extends NodeRedisClient {
  isReady: boolean;
  /** Private to node-redis. It is the same for every object that is derived from a client, and so shares its queue. */
  _self: object;
  on(event: "reconnecting", listener: () => void): unknown;
}

type Task = (client: NodeRedisClient) => unknown;

/** Only these methods reveal the client that gets a command. */
interface Lender {
  execute(task: Task): unknown;
  _execute(isReadonly: boolean, task: Task): unknown;
}

/** An application may create a transport for every request. */
const RESET_SIGNALS = /* @__PURE__ */ new SharedState<ResetSignal>("holdfast.resetSignal");

/** Returns an object to send commands through. For other versions, that is the client itself. */
export function withResetProtection<Given extends NodeRedisClient | NodeRedisSentinel>(client: Given): Given {
  if (!isVersion5(client)) return client;

  const lender = client as unknown as Lender;
  const protectTask = (task: Task) => (lent: NodeRedisClient) => task(new ProtectedClient(lent as Client));
  if (isSentinel(client)) {
    const value: Lender["_execute"] = (isReadonly, task) => lender._execute(isReadonly, protectTask(task));
    return Object.create(client, { _execute: { value } });
  }
  if (client.execute) {
    const value: Lender["execute"] = (task) => lender.execute(protectTask(task));
    return Object.create(client, { execute: { value } });
  }
  return new ProtectedClient(client as unknown as Client) as unknown as Given;
}

/** Clients do not report their version, but `_self` came with version 5, and `clientUnblock` with version 6. */
function isVersion5(client: object): boolean {
  // These are read, because a lazy `Proxy` may not support `in`.
  const { _self, clientUnblock } = client as { _self?: object; clientUnblock?: unknown };
  return !!_self && !clientUnblock;
}

class ProtectedClient implements NodeRedisClient {
  readonly #client: Client;
  readonly #signal: ResetSignal;

  constructor(client: Client) {
    this.#client = client;
    this.#signal = RESET_SIGNALS.getOrCreate(client._self, () => watchResets(client));
  }

  get isOpen(): boolean | undefined {
    return this.#client.isOpen;
  }

  get isReady(): boolean {
    return this.#client.isReady;
  }

  sendCommand(args: string[], options?: object): Promise<unknown> {
    const client = this.#client;
    const signal = this.#signal;
    if (client.isReady) {
      // The timeout would outlive the cancellation, and remove the command a second time, which crashes version 5.6.
      return signal.track(client.sendCommand(args, { ...options, abortSignal: signal, timeout: undefined }));
    }

    // The application's own listener may send a command before ours has run.
    signal.cancelUnwritten();
    // This command is never cancelled, because the client's `close()` has to deliver a release from the queue.
    return signal.sendAfterStaleWrite(() => client.sendCommand(args, options));
  }
}

function watchResets(client: Client): ResetSignal {
  const signal = new ResetSignal();
  client.on("reconnecting", () => signal.cancelUnwritten());
  return signal;
}

/**
 * Stands in for the `AbortSignal` of all our commands on one client, because real ones would slow every lock down. The
 * client adds a listener for each command, and removes it when it writes that command. Other versions of holdfast call
 * its public methods.
 */
export class ResetSignal {
  /** Oldest first. */
  readonly #listeners = new Set<() => void>();
  #unsettledCommands = 0;
  /** Set from a cancellation until the write that the client had scheduled has run. */
  #heldCommands: (() => void)[] | undefined;

  addEventListener(_type: "abort", listener: () => void): void {
    this.#listeners.add(listener);
  }

  removeEventListener(_type: "abort", listener: () => void): void {
    this.#listeners.delete(listener);
  }

  /** Counts a command until it settles, and reports its cancellation as a dropped connection. */
  async track(reply: Promise<unknown>): Promise<unknown> {
    this.#unsettledCommands++;
    try {
      return await reply;
    } catch (error) {
      throw isAbortError(error) ? resetError() : error;
    } finally {
      this.#unsettledCommands--;
    }
  }

  cancelUnwritten(): void {
    // Written commands count too, because 5.12.5 schedules another write after a large one.
    if (this.#unsettledCommands === 0) return;

    // In any other order, early releases of version 5 corrupt their queue, and never write again.
    for (const cancel of [...this.#listeners].reverse()) cancel();
    this.#listeners.clear();

    this.#heldCommands ??= [];
    // This has to run after the client's own immediate.
    setImmediate(() => this.#sendHeldCommands());
  }

  sendAfterStaleWrite(send: () => Promise<unknown>): Promise<unknown> {
    const heldCommands = this.#heldCommands;
    if (!heldCommands) return send();
    return new Promise((resolve) => heldCommands.push(() => resolve(send())));
  }

  #sendHeldCommands(): void {
    const heldCommands = this.#heldCommands ?? [];
    this.#heldCommands = undefined;
    for (const send of heldCommands) send();
  }
}

/** The client's `AbortError` has neither a name nor a code. */
function isAbortError(error: unknown): boolean {
  return Object(error).message === "The command was aborted";
}

function resetError(): Error {
  return Object.assign(new Error("the connection was reset"), { code: "ECONNRESET" });
}
