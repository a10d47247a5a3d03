import type { Clock, Timer } from "../api/clock.ts";

/** How many bytes are read ahead of the client, so that a chat reply ends even if its disconnect goes unreported. */
const READ_AHEAD = 1_048_576;
/** A smaller chunk counts as this many bytes, because each one also costs an object. */
const MIN_CHUNK = 128;
/** After a disconnect, reading pauses for a millisecond whenever it has discarded this many bytes. */
const BYTES_PER_PAUSE = 8192;
/**
 * A client counts as disconnected if its connection accepts nothing for this many milliseconds, although data is
 * waiting. Sockets buffer megabytes, so that includes a slow reader, but a longer limit would let a stalled one hold
 * the lock for minutes.
 */
const STALL_TIMEOUT = 30_000;

/** Besides bytes, runtimes accept an `ArrayBuffer`, a string or a `Blob`. */
function sizeOf(chunk: unknown): number {
  const { byteLength, length, size } = Object(chunk);
  return Math.max(byteLength || length || size || 0, MIN_CHUNK);
}

function stalledClientError(): Error {
  return new Error(
    `The response was cut off because its connection accepted no data for ${STALL_TIMEOUT} ms: the client has stalled or reads slowly. Write a large body to a file under the lock, and send that file afterward.`,
  );
}

/**
 * The stream that the client reads. It keeps its own buffer, so that it only fails during a read. A stream that nobody
 * reads anymore may have no error handler, and failing it would crash a Node.js process.
 */
export class ClientStream {
  readonly body: ReadableStream<Uint8Array>;
  readonly #clock: Clock;
  #controller!: ReadableStreamDefaultController<Uint8Array>;
  #chunks: Uint8Array[] = [];
  #bytes = 0;
  #bytesSincePause = 0;
  #isReading = false;
  /** Closes or fails the stream, once the buffer is empty. */
  #end: (() => void) | undefined;
  /** Ends the wait for room in the buffer. */
  #resume: (() => void) | undefined;
  /** Undefined once a disconnect was reported, or no longer matters. */
  #onDisconnect: (() => void) | undefined;
  #stallTimer: Timer | undefined;

  constructor(clock: Clock, onDisconnect: () => void) {
    this.#clock = clock;
    this.#onDisconnect = onDisconnect;

    const body = new ReadableStream<Uint8Array>(
      {
        start: (controller) => {
          this.#controller = controller;
        },
        pull: () => {
          this.#isReading = true;
          this.#deliver();
        },
        cancel: (reason) => this.#disconnect(reason),
      },
      { highWaterMark: 0 },
    );

    // workerd reports a disconnect only to its own kind of stream, at the next write.
    const { IdentityTransformStream } = globalThis as { IdentityTransformStream?: new () => TransformStream };
    this.body = IdentityTransformStream ? body.pipeThrough(new IdentityTransformStream()) : body;
  }

  /** Resolves once there is room for another chunk. */
  write(chunk: Uint8Array): Promise<void> {
    if (this.#end) return this.#discard(chunk);

    this.#bytes += sizeOf(chunk);
    this.#chunks.push(chunk);
    if (this.#chunks.length === 1) this.#restartStallTimer();

    return new Promise((resolve) => {
      this.#resume = resolve;
      this.#deliver();
    });
  }

  /** Without a client there is no backpressure, so a source that never waits would block the event loop. */
  async #discard(chunk: Uint8Array): Promise<void> {
    this.#bytesSincePause += sizeOf(chunk);
    if (this.#bytesSincePause < BYTES_PER_PAUSE) return;

    this.#bytesSincePause = 0;
    await new Promise<void>((resolve) => this.#clock.timer(1, resolve));
  }

  close(): void {
    this.#end ??= () => this.#controller.close();
    this.#deliver();
  }

  /** Discards the buffer, and fails the client's current or next read. */
  fail(reason: unknown): void {
    this.#end ??= () => this.#controller.error(reason);
    this.#chunks = [];
    this.#bytes = 0;
    this.ignoreDisconnect();
    this.#deliver();
  }

  /** From now on, the client may take as long as it likes. */
  ignoreDisconnect(): void {
    this.#onDisconnect = undefined;
    this.#stallTimer?.cancel();
  }

  #disconnect(reason: unknown): void {
    this.#isReading = false;
    this.#onDisconnect?.();
    this.fail(reason);
  }

  #deliver(): void {
    if (this.#isReading && (this.#chunks.length || this.#end)) {
      this.#isReading = false;
      if (this.#chunks.length) this.#enqueueNext();
      else this.#end?.();
    }
    if (this.#bytes < READ_AHEAD) this.#resume?.();
  }

  #enqueueNext(): void {
    const chunk = this.#chunks.shift() as Uint8Array;
    this.#bytes -= sizeOf(chunk);
    this.#restartStallTimer();
    this.#controller.enqueue(chunk);
  }

  #restartStallTimer(): void {
    this.#stallTimer?.cancel();
    if (!this.#chunks.length || !this.#onDisconnect) return;
    this.#stallTimer = this.#clock.timer(STALL_TIMEOUT, () => this.#disconnect(stalledClientError()));
  }
}
