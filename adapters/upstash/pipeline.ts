// Sends the commands that start together in one request. See "Pipelines over REST" in docs/internals/protocol.md.

import { timerSlack } from "../../src/backend/timer-slack.ts";
import type { Command, SendCommand } from "../support/command.ts";
import { overtakenByReleaseError } from "../support/open-requests.ts";
import { Resender } from "../support/resend.ts";
import { hasNodeTimers, nextTurn, unansweredError, withAbortTimeout } from "../support/timers.ts";
import { isConnectionError } from "./connection-errors.ts";
import { inDoubtError } from "./in-doubt.ts";
import type { RestApi, RestResponse } from "./rest.ts";

interface QueuedCommand extends Command {
  /** The time after which `signal` aborts, in milliseconds. */
  readonly limit: number;
  readonly signal: AbortSignal;
  resolve(result: unknown): void;
  reject(error: unknown): void;
}

const MAX_COMMANDS = 128;

/**
 * Concurrent calls suggest a pool with as many connections, which may all be dead. A pipeline gets the resends of at most
 * this many commands, so that an outage leaves a Worker most of its 50 subrequests.
 */
const MAX_RESEND_WEIGHT = 8;

/** A command with a larger single-flight result goes alone, so that its upload delays nobody. */
const MAX_RESULT_BYTES = 16_000;
const MAX_BYTES_PER_CHARACTER = 3;

/** With these statuses, a proxy that does not forward pipelines has executed nothing. */
const REFUSED_UNEXECUTED = [403, 404, 405];

/** Upstash also sends 403 for a database that is suspended or at its limit, and would refuse each command as well. */
const DATABASE_SUSPENDED = /^ERR This database has /;

/** With these, the pipeline may have run, because its response can be what was too large. */
const REFUSED_IN_DOUBT = [400, 413];

/**
 * Next.js decides from the async context of each `fetch` whether a page is dynamic, and whether to send the request at
 * all. A pipeline would have the context of its first command, whichever page the others are from.
 *
 * Next.js marks both its `fetch` and the global object. An application's wrapper of `fetch` hides the first mark.
 */
export function canPipeline(): boolean {
  if (Object(globalThis.fetch).__nextPatched) return false;
  return !Reflect.get(globalThis, Symbol.for("next-patch"));
}

/** Whether this is Node.js, Deno or Bun, where one request may send another's commands. A Worker imitates `process`. */
function sharesEventLoop(): boolean {
  return hasNodeTimers() && ("process" in globalThis || "Deno" in globalThis);
}

export function createPipeliningSender(api: RestApi): SendCommand {
  const queue: QueuedCommand[] = [];
  // One dead connection fails a whole pipeline, whose commands would use up their shared resends in a round or two.
  const resender = new Resender({ shouldResend: isConnectionError });

  let requestsInFlight = 0;
  let awaitsNextTurn = false;

  function flushQueue(): void {
    for (const batch of splitIntoBatches(queue.splice(0))) void sendBatch(batch);
  }

  /** Never rejects. */
  async function sendBatch(batch: QueuedCommand[]): Promise<void> {
    const [first] = batch as [QueuedCommand];
    requestsInFlight++;
    if (batch.length > 1) await new Pipeline(api, batch).send(resender);
    else await api.sendCommand(first.words, first.signal).then(first.resolve, first.reject);
    requestsInFlight--;
  }

  function scheduleFlush(): void {
    // A busy server's calls start in separate callbacks, so they only meet at the end of a turn of the event loop.
    if (requestsInFlight > 0 && sharesEventLoop()) void flushAfterTurn();
    // A timer would let a Worker's other requests join, whose commands never settle once the sender has ended. Every
    // command schedules a flush, because a runtime may drop the microtasks of a request that it terminates. Fake timers
    // replace `queueMicrotask`.
    else void Promise.resolve().then(flushQueue);
  }

  async function flushAfterTurn(): Promise<void> {
    if (awaitsNextTurn) return;

    awaitsNextTurn = true;
    await nextTurn();
    awaitsNextTurn = false;
    flushQueue();
  }

  return (command) => {
    const { words, timeout, requests } = command;
    if (requests?.isOvertaken) return Promise.reject(overtakenByReleaseError());

    const limit = api.chooseLimit(timeout);
    if (!canPipeline()) return withAbortTimeout(limit, (signal) => api.sendCommand(words, signal));

    const enqueue = (signal: AbortSignal) =>
      new Promise((resolve, reject) => {
        queue.push({ ...command, limit, signal, resolve, reject });
        scheduleFlush();
      });
    return withAbortTimeout(limit, enqueue);
  };
}

function splitIntoBatches(commands: QueuedCommand[]): QueuedCommand[][] {
  const batches: QueuedCommand[][] = [];
  const small = commands.filter((command) => !hasLargeResult(command));
  while (small.length > 0) batches.push(small.splice(0, MAX_COMMANDS));

  return [...batches, ...commands.filter(hasLargeResult).map((command) => [command])];
}

/** A result is the last argument of its script. */
function hasLargeResult({ words }: QueuedCommand): boolean {
  const result = words.at(-1) ?? "";
  if (result.length > MAX_RESULT_BYTES) return true;
  if (result.length * MAX_BYTES_PER_CHARACTER <= MAX_RESULT_BYTES) return false;
  return new TextEncoder().encode(result).length > MAX_RESULT_BYTES;
}

/** One batch of commands, from its first request until each of them has settled or is sent alone. */
class Pipeline {
  readonly #api: RestApi;
  /** The commands that have neither timed out nor been left out. */
  readonly #waiting: Set<QueuedCommand>;
  readonly #controller = new AbortController();
  /** Whether the server may have executed the commands in a request that brought no results. */
  #mayHaveRun = false;

  constructor(api: RestApi, batch: QueuedCommand[]) {
    this.#api = api;
    this.#waiting = new Set(batch);

    for (const command of batch) {
      // The event loop may have been blocked since the command was queued.
      if (command.signal.aborted) this.#onTimeout(command);
      else command.signal.addEventListener("abort", () => this.#onTimeout(command));
    }
  }

  /** Never rejects. */
  async send(resender: Resender): Promise<void> {
    try {
      await resender.send(() => this.#post(), undefined, Math.min(this.#waiting.size, MAX_RESEND_WEIGHT));
    } catch (error) {
      for (const command of this.#waiting) command.reject(error);
    }
  }

  /**
   * Commands with nearly the same limit time out together, or each would be retried in a request of its own. The request is
   * aborted with the last one.
   */
  #onTimeout({ limit }: QueuedCommand): void {
    for (const command of this.#waiting) {
      if (command.limit > limit + timerSlack(limit)) continue;

      command.reject(unansweredError(command.limit));
      this.#waiting.delete(command);
    }
    if (this.#waiting.size === 0) this.#controller.abort();
  }

  async #post(): Promise<void> {
    const batch = [...this.#waiting];
    if (batch.length === 0) return;

    const commands = batch.map(({ words }) => words);
    const response = await this.#api.postPipeline(commands, this.#controller.signal).catch((error) => {
      this.#mayHaveRun = true;
      this.#leaveOutOvertaken();
      throw error;
    });

    const { status, body } = response;
    if (DATABASE_SUSPENDED.test(Object(body).error)) {
      this.#settle(batch, response);
    } else if (REFUSED_IN_DOUBT.includes(status)) {
      this.#mayHaveRun = true;
      this.#sendOneByOne();
    } else if (REFUSED_UNEXECUTED.includes(status)) {
      this.#sendOneByOne();
    } else {
      this.#settle(batch, response);
    }
  }

  #settle(batch: QueuedCommand[], response: RestResponse): void {
    // Only its position shows whose a member is, so none counts unless all are there.
    const { status, body } = response;
    const isComplete = status === 200 && Array.isArray(body) && body.length === batch.length;
    if (!isComplete) {
      const error = this.#api.responseError(response);
      for (const command of batch) this.#fail(command, error);
      return;
    }

    for (const [index, command] of batch.entries()) {
      const { result, error } = Object(body[index]);
      if (result !== undefined) command.resolve(result);
      // By itself, a command that Redis rejects gets status 400.
      else this.#fail(command, this.#api.responseError({ status: error ? 400 : status, body: body[index] }));
    }
  }

  #sendOneByOne(): void {
    this.#leaveOutOvertaken();
    for (const command of this.#waiting) {
      this.#api.sendCommand(command.words, command.signal).then(command.resolve, (error) => this.#fail(command, error));
    }
  }

  #leaveOutOvertaken(): void {
    for (const command of this.#waiting) {
      if (!command.requests?.isOvertaken) continue;

      this.#fail(command, overtakenByReleaseError());
      this.#waiting.delete(command);
    }
  }

  #fail(command: QueuedCommand, error: unknown): void {
    // A release gets no cleanup, and needs to see a refusal in order to drop its result.
    const isRelease = command.kind === "release";
    command.reject(this.#mayHaveRun && !isRelease ? inDoubtError(error) : error);
  }
}
