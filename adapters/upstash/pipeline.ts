// Sends the commands that start together in one request. See "Pipelines over REST" in docs/internals/protocol.md.

import { Copies, type OnCopy } from "../support/copies.ts";
import { overtakenByReleaseError, type TokenRequests } from "../support/open-requests.ts";
import { inDoubtError } from "./in-doubt.ts";
import type { RestApi, RestResponse } from "./rest.ts";

export interface CommandOptions {
  /** How long the caller waits, in milliseconds. */
  timeout?: number | undefined;
  onCopy?: OnCopy | undefined;
  /** The open requests of the command's token. Every command has them, except a release. */
  requests?: TokenRequests | undefined;
}

export type SendCommand = (words: string[], options: CommandOptions) => Promise<unknown>;

interface QueuedCommand {
  readonly words: string[];
  readonly copies: Copies | undefined;
  readonly requests: TokenRequests | undefined;
  /** Aborts when the command has timed out. */
  readonly signal: AbortSignal;
  resolve(result: unknown): void;
  reject(error: unknown): void;
}

const MAX_COMMANDS = 128;

/** A command with a larger single-flight result goes alone, so that its upload delays nobody. */
const MAX_RESULT_BYTES = 16_000;
const MAX_BYTES_PER_CHARACTER = 3;

/** With these statuses, a proxy that does not forward pipelines has executed nothing. */
const REFUSED_UNEXECUTED = [403, 404, 405];

/** With these, the pipeline may have run, because its response can be what was too large. */
const REFUSED_IN_DOUBT = [400, 413];

export function createPipeliningSender(api: RestApi): SendCommand {
  const queue: QueuedCommand[] = [];

  function flushQueue(): void {
    for (const batch of splitIntoBatches(queue.splice(0))) {
      if (batch.length > 1) void sendPipeline(api, batch);
      else for (const command of batch) sendAlone(api, command).then(command.resolve, command.reject);
    }
  }

  return (words, { timeout, onCopy, requests }) => {
    if (requests?.isOvertaken) return Promise.reject(overtakenByReleaseError());

    const enqueue = (signal: AbortSignal) =>
      new Promise((resolve, reject) => {
        queue.push({ words, copies: onCopy && new Copies(onCopy), requests, signal, resolve, reject });

        // A timer would let a Worker's other requests join, whose commands never settle once the sender has ended. Every
        // command schedules a flush, because a runtime may drop the microtasks of a request that it terminates. Fake
        // timers replace `queueMicrotask`.
        void Promise.resolve().then(flushQueue);
      });
    return api.withTimeout(timeout, enqueue);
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

function sendAlone(api: RestApi, { words, copies, signal }: QueuedCommand): Promise<unknown> {
  return api.sendCommand(words, { signal, onCopy: copies?.onCopy });
}

async function sendPipeline(api: RestApi, batch: QueuedCommand[]): Promise<void> {
  // Each command times out by itself, and the request is aborted with the last one.
  const waiting = new Set(batch);
  const controller = new AbortController();
  for (const command of batch) {
    command.signal.addEventListener("abort", () => {
      command.reject(command.signal.reason);
      waiting.delete(command);
      if (waiting.size === 0) controller.abort();
    });
  }

  try {
    const commands = batch.map(({ words }) => words);
    const response = await api.postPipeline(commands, { signal: controller.signal, onCopy: combineOnCopy(batch) });

    const { status } = response;
    if (!REFUSED_UNEXECUTED.includes(status) && !REFUSED_IN_DOUBT.includes(status)) settleBatch(api, batch, response);
    else for (const command of waiting) resendAlone(api, command, status).then(command.resolve, command.reject);
  } catch (error) {
    for (const command of batch) command.reject(error);
  }
}

/** A copy of the pipeline is a copy of each release in it. */
function combineOnCopy(batch: QueuedCommand[]): OnCopy | undefined {
  if (!batch.some(({ copies }) => copies)) return undefined;
  return () => {
    for (const { copies } of batch) copies?.onCopy();
  };
}

/** Throws unless the response has a member for each command, because nothing else shows whose a member is. */
function settleBatch(api: RestApi, batch: QueuedCommand[], response: RestResponse): void {
  const { status, body } = response;
  const isComplete = status === 200 && Array.isArray(body) && body.length === batch.length;
  if (!isComplete) throw api.responseError(response);

  for (const [index, command] of batch.entries()) {
    const { result, error } = Object(body[index]);
    if (result !== undefined) command.resolve(result);
    // By itself, a command that Redis rejects gets status 400.
    else command.reject(api.responseError({ status: error ? 400 : status, body: body[index] }));
  }
}

/** Sends a command of a pipeline that was refused with this status. */
async function resendAlone(api: RestApi, command: QueuedCommand, status: number): Promise<unknown> {
  const { copies, requests } = command;
  const mayHaveRun = REFUSED_IN_DOUBT.includes(status);
  // Otherwise every release through such a proxy would have two copies, which hides every loss.
  if (!mayHaveRun) copies?.onRefusal();

  try {
    if (requests?.isOvertaken) throw overtakenByReleaseError();
    return await sendAlone(api, command);
  } catch (error) {
    // A release has its copies to show the doubt, and needs to see a refusal in order to drop its result.
    const isRelease = !requests;
    throw mayHaveRun && !isRelease ? inDoubtError(error) : error;
  }
}
