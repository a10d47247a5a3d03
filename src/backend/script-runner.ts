import type { Clock } from "../api/clock.ts";
import type { Transport } from "../api/transport.ts";
import type { CoreScript } from "../protocol/all.ts";
import { SCAN } from "../protocol/lock-scripts.ts";
import type { ArgumentValues, OutcomeOf, ReplySchema, ScriptName } from "../protocol/signatures.ts";
import { listArguments, SIGNATURES } from "../protocol/signatures.ts";
import { classifyForTransport } from "./backend-error.ts";
import { FailureError } from "./failures.ts";
import { isKeyRejected, isUnrecognized } from "./redis-errors.ts";
import type { Instant, Reply } from "./reply.ts";
import { currentInstant, malformedReplyError, parseReply, parseStrings } from "./reply.ts";
import type { Claim, OnLate, ReleaseCommand, ReleaseReply, ReleaseRequest, SendRequest } from "./store.ts";

/** A response, and the time just before its request was sent. */
type TimestampedReply = { reply: unknown; sentAt: Instant };

/** A quorum applies its timeouts itself. */
const finiteOrUndefined = (limit: number) => (limit < Infinity ? limit : undefined);

export interface ScriptOptions<Outcome extends string> {
  /** For a script whose response depends on its keys or arguments. */
  replies?: ReplySchema<Outcome>;
  onLate?: OnLate<Reply<Outcome>> | undefined;
}

/** Runs scripts through one adapter and parses their responses. `Known` are the scripts whose source it has. */
export class ScriptRunner<Known extends ScriptName = CoreScript> {
  readonly transport: Transport;
  readonly clock: Clock;
  readonly #sources: Readonly<Record<CoreScript | Known, string>>;
  readonly #fail = (thrown: unknown): never => {
    throw new FailureError(classifyForTransport(this.transport, thrown));
  };

  constructor(transport: Transport, clock: Clock, sources: Readonly<Record<CoreScript | Known, string>>) {
    this.transport = transport;
    this.clock = clock;
    this.#sources = sources;
  }

  /** Pass `values` as a function if they depend on the time, because the command may be repeated. */
  script<Name extends CoreScript | Known>(
    send: SendRequest,
    name: Name,
    keys: string[],
    values: ArgumentValues<Name> | (() => ArgumentValues<Name>),
    options: ScriptOptions<OutcomeOf<Name>> = {},
  ): Promise<Reply<OutcomeOf<Name>>> {
    const args = typeof values === "function" ? () => listArguments(name, values()) : listArguments(name, values);
    return this.run(send, name, keys, args, options);
  }

  /** Like `script`, for arguments that are already in the script's order. */
  run<Name extends CoreScript | Known>(
    send: SendRequest,
    name: Name,
    keys: string[],
    args: string[] | (() => string[]),
    options: ScriptOptions<OutcomeOf<Name>> = {},
  ): Promise<Reply<OutcomeOf<Name>>> {
    const script = this.#sources[name];
    // Deno's compiler cannot relate the name to its signature.
    const { replies = SIGNATURES[name] as ReplySchema<OutcomeOf<Name>>, onLate } = options;
    const parse = ({ reply, sentAt }: TimestampedReply) => parseReply(reply, replies, sentAt);
    let response: Promise<TimestampedReply>;
    const command = (ms: number) => {
      const currentArgs = typeof args === "function" ? args() : args;
      response = this.#sendWithTimestamp(() => this.transport.eval(script, keys, currentArgs, finiteOrUndefined(ms)));
      return response;
    };

    return send(command).then(parse, (thrown) => {
      const failure = classifyForTransport(this.transport, thrown);
      if (onLate && failure.kind === "timeout") response.then(parse).then(onLate, () => {});
      throw new FailureError(failure);
    });
  }

  /** A command may be sent twice, and a deadline must count from the copy whose response it uses. */
  #sendWithTimestamp(command: () => Promise<unknown>): Promise<TimestampedReply> {
    const sentAt = currentInstant(this.clock);
    return command().then((reply) => ({ reply, sentAt }));
  }

  /** Runs a script that returns a list of strings. */
  list<Name extends CoreScript>(
    send: SendRequest,
    name: Name,
    keys: string[],
    values: ArgumentValues<Name>,
  ): Promise<string[]> {
    const script = this.#sources[name];
    const args = listArguments(name, values);
    return send((ms) => this.transport.eval(script, keys, args, finiteOrUndefined(ms))).then(parseStrings, this.#fail);
  }

  /**
   * Acquires the lock with a plain SET. Resolves to `undefined` if it is held, possibly by a duplicate of this command.
   */
  set({ keys, token, settings }: Claim, send: SendRequest): Promise<Reply<"granted"> | undefined> {
    const options = { nx: true, px: settings.ttl } as const;
    const command = (ms: number) => this.#sendWithTimestamp(() => this.transport.set(keys.lock, token, options, ms));
    return send(command).then(({ reply, sentAt: { mono, wall } }) => {
      if (reply === null) return undefined;
      if (reply !== "OK") throw malformedReplyError(reply);
      return { outcome: "granted", timeLeft: settings.ttl, fence: undefined, mono, wall };
    }, this.#fail);
  }

  /** Only for an adapter that has `getMany`. */
  async getMany(keys: string[], timeout: number): Promise<unknown> {
    try {
      return await this.transport.getMany?.(keys, timeout);
    } catch (thrown) {
      return this.#fail(thrown);
    }
  }

  /** Acquires the lock with a script, without checking the wait queue. */
  async acquire(
    { keys, token, settings }: Claim,
    { fence, wantsTimeLeft }: { fence: boolean; wantsTimeLeft: boolean },
    send: SendRequest,
  ): Promise<Reply<OutcomeOf<"acquire">>> {
    const values = { token, ttl: settings.ttl, recordTtl: fence ? settings.recordTtl : undefined, wantsTimeLeft };
    const answer = await this.script(send, "acquire", [keys.lock, keys.record], values);
    if (answer.outcome === "granted" && fence !== !!answer.fence) throw malformedReplyError([answer.outcome]);
    return answer;
  }

  /** Releases an exclusive lock. */
  release({ sendWithResult }: ReleaseRequest, command: ReleaseCommand): Promise<ReleaseReply> {
    return sendWithResult?.(command) ?? this.run(command.send, command.name, command.keys, command.args);
  }

  async *scan(prefix: string, send: SendRequest): AsyncGenerator<string> {
    // Upstash quotes a pattern's text between \Q and \E, and so matches nothing if it has a backslash before an E.
    const [start = ""] = prefix.split("\\E", 1);
    const pattern = `${start.replace(/[\\*?[\]^-]/g, "\\$&")}*`;
    const { transport } = this;
    if (transport.refreshNodes) await send(async () => transport.refreshNodes?.().catch(this.#fail));

    for (const node of transport.nodes?.() ?? [transport]) {
      let cursor = "0";
      do {
        const args = listArguments("scan", { cursor, pattern });
        const page = await send(() => nextPage(node, prefix, args).catch(this.#fail));
        cursor = page.shift() as string;
        yield* page.filter((key) => key.startsWith(prefix));
      } while (cursor !== "0");
    }
  }
}

/** Fetches one page. The script uses no key, but some servers require one and others reject it. */
function nextPage(node: Transport, key: string, args: string[]): Promise<string[]> {
  return node.connection === "single" ? pageWithKeyFirst(node, key, args) : pageWithoutKeyFirst(node, key, args);
}

/** twemproxy disconnects a client that sends a script without keys, and ioredis would then resend it forever. */
async function pageWithKeyFirst(node: Transport, key: string, args: string[]): Promise<string[]> {
  try {
    return readPage(await node.eval(SCAN, [key], args));
  } catch (thrown) {
    if (!isKeyRejected(classifyForTransport(node, thrown))) throw thrown;
    return readPage(await node.eval(SCAN, [], args));
  }
}

/** A Cluster node rejects keys that it does not own. */
async function pageWithoutKeyFirst(node: Transport, key: string, args: string[]): Promise<string[]> {
  try {
    return readPage(await node.eval(SCAN, [], args));
  } catch (thrown) {
    if (!isUnrecognized(classifyForTransport(node, thrown))) throw thrown;
    return node.eval(SCAN, [key], args).then(readPage, () => {
      throw thrown;
    });
  }
}

function readPage(page: unknown): string[] {
  const texts = parseStrings(page);
  if (!texts.length) throw malformedReplyError(page);
  return texts;
}
