import { unrefTimer, withTimeLimit } from "../support/timers.ts";
import { clientClosedError } from "./errors.ts";
import { type Tally, waitForAllReplicas } from "./replica-count.ts";
import { type Database, type DatabaseSource, findDatabase, selectDatabase } from "./selected-database.ts";
import { checkWaitSupport, type SendOnConnection, tooFewReplicasError, waitForReplicas } from "./wait-command.ts";

/** How many replicas must confirm a request. */
export type Replicas = number | "all";

/** A connection to the primary that never reconnects or resends a command, and does not keep the process alive. */
export interface DedicatedConnection {
  /** Resolves when the connection is ready for commands. */
  opened: Promise<unknown>;
  send: SendOnConnection;
  /** May be called at any time, and more than once. */
  close(): void;
}

/** The application's client, from which connections are duplicated. */
export interface ConnectionSource extends DatabaseSource {
  client: object;
  isClosed(): boolean;
  /** `onEnded` may be called more than once. */
  connect(onEnded: (error?: unknown) => void): DedicatedConnection;
}

interface Emitter {
  on?(event: "end", listener: () => void): unknown;
  off?(event: "end", listener: () => void): unknown;
}

interface Request {
  args: string[];
  replicas: Replicas;
  needsConfirmation(reply: unknown): boolean;
  resolve(reply: unknown): void;
  reject(error: unknown): void;
}

/** How long an unused connection stays open, in milliseconds. */
const IDLE_TIMEOUT = 30_000;

/**
 * Sends requests in batches, each followed by one WAIT. WAIT blocks its connection, so the requests that arrive in the
 * meantime form the next batch. A stalled replica then costs one timeout per batch instead of one per request.
 */
export class ConfirmingConnection {
  readonly #source: ConnectionSource;
  #requests: Request[] = [];
  #isSending = false;
  #connection: DedicatedConnection | undefined;
  /** The server's ID for the connection. */
  #id: unknown;
  /** The database that the application's connection has selected. */
  #database: Database | undefined;
  /** How many replicas `"all"` last required on this connection. */
  #requiredForAll = 0;
  #idleTimer: unknown;

  constructor(source: ConnectionSource) {
    this.#source = source;
  }

  /** Resolves to the reply once `replicas` replicas have confirmed the command, unless that reply needs none. */
  send(
    args: string[],
    replicas: Replicas,
    needsConfirmation: Request["needsConfirmation"] = () => replicas !== 0,
  ): Promise<unknown> {
    return new Promise((resolve, reject) => {
      this.#requests.push({ args, replicas, needsConfirmation, resolve, reject });
      if (!this.#isSending) void this.#drain();
    });
  }

  async #drain(): Promise<void> {
    this.#isSending = true;
    clearTimeout(this.#idleTimer as ReturnType<typeof setTimeout>);

    while (this.#requests.length) {
      const batch = this.#requests.splice(0);
      try {
        if (this.#source.isClosed()) throw clientClosedError();
        const isUsable = await withTimeLimit(this.#sendBatch(this.#connection ?? (await this.#open()), batch));
        if (!isUsable) this.#close();
      } catch (error) {
        // There may be a new primary by now, which a new connection will find.
        this.#close();
        for (const { reject } of batch) reject(error);
      }
    }

    this.#isSending = false;
    if (this.#connection) this.#idleTimer = unrefTimer(setTimeout(this.#close, IDLE_TIMEOUT));
  }

  /** Settles the requests, and resolves to whether the connection can be used again. */
  async #sendBatch(connection: DedicatedConnection, batch: Request[]): Promise<boolean> {
    const replies = batch.map(({ args }) => connection.send(args));
    const tally = this.#confirm(connection.send, batch);

    let isDemoted = false;
    const settled = batch.map(async ({ replicas, needsConfirmation, resolve, reject }, index) => {
      try {
        const reply = await replies[index];
        if (needsConfirmation(reply)) assertConfirmed(replicas, await tally);
        resolve(reply);
      } catch (error) {
        isDemoted ||= /^READONLY/.test(Object(error).message);
        reject(error);
      }
    });

    const [result] = await Promise.all([tally.catch(() => undefined), ...settled]);
    return !isDemoted && !!result && result.confirmed >= maxRequiredReplicas(batch, result.requiredForAll);
  }

  async #confirm(send: SendOnConnection, batch: Request[]): Promise<Tally> {
    const wanted = maxRequiredReplicas(batch, this.#requiredForAll);
    if (!batch.some(({ replicas }) => replicas === "all")) {
      return { confirmed: wanted && (await waitForReplicas(send, this.#id, wanted)), requiredForAll: 0 };
    }

    const tally = await waitForAllReplicas(send, this.#id, wanted);
    this.#requiredForAll = tally.requiredForAll;
    return tally;
  }

  async #open(): Promise<DedicatedConnection> {
    let failure: unknown;
    const connection = this.#source.connect((error) => {
      failure ??= error;
      if (this.#connection === connection) this.#close();
    });
    this.#connection = connection;
    (this.#source.client as Emitter).on?.("end", this.#close);

    // The error event has the reason. `connect()` may only report that the connection was closed.
    await withTimeLimit(connection.opened).catch((error) => Promise.reject(failure ?? error));

    this.#database ??= await withTimeLimit(findDatabase(this.#source));
    await withTimeLimit(selectDatabase(connection.send, this.#database));
    this.#id = await withTimeLimit(checkWaitSupport(connection.send));
    return connection;
  }

  readonly #close = (): void => {
    const connection = this.#connection;
    this.#connection = undefined;
    this.#requiredForAll = 0;
    clearTimeout(this.#idleTimer as ReturnType<typeof setTimeout>);
    (this.#source.client as Emitter).off?.("end", this.#close);
    connection?.close();
  };
}

function maxRequiredReplicas(batch: Request[], all: number): number {
  return batch.reduce((most, { replicas }) => Math.max(most, replicas === "all" ? all : replicas), 0);
}

function assertConfirmed(replicas: Replicas, { confirmed, requiredForAll, hint }: Tally): void {
  const required = replicas === "all" ? requiredForAll : replicas;
  if (confirmed >= required) return;
  throw tooFewReplicasError(confirmed, required, replicas === "all" ? hint : undefined);
}
