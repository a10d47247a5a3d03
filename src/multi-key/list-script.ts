// One run of LIST_ACQUIRE, and the read that proves its response. See "Multi-key locks" in docs/internals/protocol.md.
import { classify } from "../backend/failures.ts";
import { malformedReplyError, type Reply } from "../backend/reply.ts";
import type { ScriptRunner } from "../backend/script-runner.ts";
import type { Claim, SendRequest } from "../backend/store.ts";
import type { Context } from "../core/context.ts";
import { type Keys, queueKeysOf } from "../protocol/keys.ts";
import type { OutcomeOf } from "../protocol/signatures.ts";
import { ID_LENGTH, idOf } from "../protocol/token.ts";
import type { SingleBackendStore } from "../single-backend/single-backend-store.ts";

/** The value of each lock, as its own shard has it. */
export type LockValues = readonly unknown[];

export type ListReply = Reply<OutcomeOf<"list-acquire">> & {
  /** The read that was sent alongside the script, which it may have overtaken. It resolves to nothing if it fails. */
  earlyRead: Promise<LockValues | undefined> | undefined;
};

/** The names that one acquisition takes together. It only has the first name's token, so this mints the others. */
export class NameList {
  readonly names: readonly Keys[];
  readonly #context: Context<SingleBackendStore>;
  /** A late grant makes the acquisition replace its token, while the earlier ones still need their cleanup. */
  readonly #scriptByClaim = new Map<Claim, ListScript>();

  constructor(context: Context<SingleBackendStore>, names: readonly Keys[]) {
    this.#context = context;
    this.names = names;
  }

  /** Returns the requests with the tokens that belong to this claim of the first name. */
  scriptFor(claim: Claim): ListScript {
    const script =
      this.#scriptByClaim.get(claim) ?? new ListScript(this.#context.store.runner, this.#mintClaims(claim));
    this.#scriptByClaim.set(claim, script);
    return script;
  }

  #mintClaims(first: Claim): Claim[] {
    const ending = first.token.slice(ID_LENGTH);
    const mintToken = () => this.#context.tokens.mint(undefined) + ending;
    return this.names.map((keys) => (keys === first.keys ? first : { ...first, keys, token: mintToken() }));
  }
}

/** The requests for a list of locks with one set of tokens. */
export class ListScript {
  readonly claims: readonly Claim[];
  /** Whether the backend has received these tokens, so that a late copy could be granted. */
  hasReply = false;
  readonly #runner: ScriptRunner;
  /** How many copies of the script have not shown that they acquired nothing. */
  #copiesInDoubt = 0;
  #suspect = 1;

  constructor(runner: ScriptRunner, claims: readonly Claim[]) {
    this.#runner = runner;
    this.claims = claims;
  }

  get mayHoldLocks(): boolean {
    return this.#copiesInDoubt > 0;
  }

  /** The script and its read count as one request. */
  run(send: SendRequest): Promise<ListReply> {
    return send((timeout) => this.#sendCopy(timeout));
  }

  async #sendCopy(timeout: number): Promise<ListReply> {
    const { pipelines, connection } = this.#runner.transport;
    this.#copiesInDoubt++;
    const response = this.#sendScript(timeout);
    const sharesRoundTrip = pipelines === true || connection === "single";
    const earlyRead = sharesRoundTrip ? this.readLocks(timeout).catch(() => undefined) : undefined;

    const reply = await response.catch((thrown) => {
      if (classify(thrown).refused) this.#copiesInDoubt--;
      throw thrown;
    });
    this.hasReply = true;
    this.#recordReply(reply);
    return { ...reply, earlyRead };
  }

  #sendScript(timeout: number): Promise<Reply<OutcomeOf<"list-acquire">>> {
    const [{ token, settings }, ...others] = this.claims as [Claim, ...Claim[]];
    const { ttl, recordTtl, fair } = settings;
    const otherIds = others.map((claim) => idOf(claim.token)).join(" ");
    const keys = this.claims.flatMap((claim) => queueKeysOf(claim.keys));

    const values = { token, ttl, recordTtl, fair, suspect: this.#suspect, otherIds };
    return this.#runner.script(async (command) => command(timeout), "list-acquire", keys, values);
  }

  #recordReply({ outcome, fence, position = 0 }: Reply): void {
    if (outcome === "granted" && !fence) throw malformedReplyError([outcome]);
    if (outcome !== "busy") return;
    if (!this.claims[position - 1]) throw malformedReplyError([outcome]);

    this.#copiesInDoubt--;
    this.#suspect = position;
  }

  async readLocks(timeout: number): Promise<LockValues> {
    const values = await this.#runner.getMany(
      this.claims.map(({ keys }) => keys.lock),
      timeout,
    );
    // The error leaves the values out, because they may be another library's secrets.
    if (!Array.isArray(values) || values.length !== this.claims.length) throw malformedReplyError("getMany");
    return values;
  }

  /** Whether these values bear out the script's response. */
  confirms({ outcome, position = 0 }: ListReply, values: LockValues): boolean {
    if (outcome === "busy") return values[position - 1] != null;
    return this.claims.every(({ token }, index) => values[index] === token);
  }
}
