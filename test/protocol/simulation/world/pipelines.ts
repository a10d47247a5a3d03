// The commands that a client with `pipelines` sends before the next microtask share one request, as in the REST adapter.
import type { Client } from "../application/client.ts";
import type { MessageFault } from "../planner/plan.ts";
import type { World } from "./world.ts";

/** Replies that are due together can differ by a floating-point error, in milliseconds. */
const ROUNDING = 1e-6;

/** One request, whose commands share its latency and its fault. */
export class Pipeline {
  /** Its index among the requests from its client to its server. */
  readonly number: number;
  size = 0;
  readonly #world: World;
  readonly #replies: (() => void)[] = [];

  constructor(world: World, number: number) {
    this.#world = world;
    this.number = number;
  }

  /** Returns what the request's fault means for the command that has just joined it. */
  faultOfLastCommand(fault: MessageFault | undefined): MessageFault | undefined {
    if (!fault) return undefined;

    const { kind, executesFirst = 0 } = fault;
    const breaksConnection = kind === "drop-request" || kind === "reset-before";
    if (this.size > executesFirst) {
      if (this.size > 1) this.#count(executesFirst, breaksConnection);
      return fault;
    }

    // An error reply only concerns its own command, but a broken connection also loses the replies to the earlier ones.
    if (!breaksConnection) return undefined;
    return { ...fault, kind: kind === "reset-before" ? "reset-after" : "drop-reply" };
  }

  #count(executesFirst: number, breaksConnection: boolean): void {
    const { witness } = this.#world;
    if (breaksConnection) witness.count(executesFirst ? "pipeline: ran in part" : "pipeline: lost");
    else witness.count(executesFirst ? "pipeline: a fault in its later commands" : "pipeline: a fault in all commands");
  }

  /** Delivers a reply in the same turn of the event loop as the others that are due now. */
  respond(deliver: () => void): void {
    this.#replies.push(deliver);
    if (this.#replies.length > 1) return;

    this.#world.timeline.after(ROUNDING, () => {
      for (const each of this.#replies.splice(0)) each();
    });
  }
}

/** Assigns commands to requests. */
export class Pipelines {
  readonly #world: World;
  /** The last request from each client to each server. */
  readonly #last = new Map<string, Pipeline>();
  readonly #unsent = new Set<Pipeline>();

  constructor(world: World) {
    this.#world = world;
  }

  join(client: Client, store: number): Pipeline {
    const route = `${client.id} ${store}`;
    const last = this.#last.get(route);
    const pipeline = last && this.#unsent.has(last) ? last : new Pipeline(this.#world, last ? last.number + 1 : 0);
    this.#last.set(route, pipeline);
    this.#unsent.add(pipeline);
    queueMicrotask(() => this.#unsent.delete(pipeline));

    pipeline.size++;
    return pipeline;
  }
}
