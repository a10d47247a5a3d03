import type { Client } from "../application/client.ts";
import { type Company, companyOf } from "../checks/lock-state.ts";
import { checkReply } from "../checks/replies.ts";
import type { MessageFault, SLOW_FAULTS } from "../planner/plan.ts";
import type { Meaning } from "./command.ts";
import { labelOf, meaningOf, splitByLock } from "./command.ts";
import { type Pipeline, Pipelines } from "./pipelines.ts";
import type { Random } from "./random.ts";
import { randomOf } from "./random.ts";
import { hasReceipt, refusalOf } from "./refusals.ts";
import type { Entry, Server } from "./server.ts";
import type { World } from "./world.ts";

/** A command in flight, and what has happened to it. */
export interface Message extends Meaning {
  client: Client;
  store: number;
  number: number;
  command: readonly string[];
  sentAt: number;
  /** When the library made the request. It may be before `sentAt`, because an adapter can send one request as two. */
  askedAt: number;
  /** How many times it has been executed. */
  executions: number;
  /** Whether the sender was told that it was not executed, even though it may have been. */
  denied: boolean;
}

/** One execution of a command, with the server's state before and after. */
export interface Execution {
  message: Message;
  server: Server;
  before: Entry | undefined;
  after: Entry | undefined;
  recordBefore: string | undefined;
  /** Whether the receipt of this release was already there. */
  hadReceipt: boolean;
  companyBefore: Company;
  companyAfter: Company;
  reply: unknown;
  /** The server's time before the execution. */
  clock: number;
}

/** Delays the messages that are sent to a server before `until`, or their replies, by `by` milliseconds. */
interface SlowPeriod {
  kind: (typeof SLOW_FAULTS)[number];
  store: number;
  until: number;
  by: number;
}

/** How long a command takes to reach its server, and its reply to return, in milliseconds. */
interface Trip {
  there: number;
  back: number;
}

export type Answer = { value: unknown } | { error: Error };

/** Replies that no script returns. `"OK"`, `null` and 1 are left out because they are valid for other commands. */
const GARBAGE: readonly unknown[] = [
  "QUEUED",
  "",
  true,
  {},
  [],
  ["granted"],
  ["granted", 1000, 17.5, "="],
  ["granted", "1e3", "1", "="],
  ["granted", 1000, "", "", "="],
  ["GRANTED", 1000, "", "="],
  ["held", null, "", "="],
  ["freed", -1, "", "no equals sign"],
  [["granted", 1000, "", "="]],
  "<html>502 Bad Gateway</html>",
];

/** The network between clients and servers. Each message has its own latency, and may have its own fault. */
export class Network {
  readonly #world: World;
  readonly #faults: ReadonlyMap<string, MessageFault>;
  readonly #slowPeriods: SlowPeriod[] = [];
  readonly #pipelines: Pipelines;

  constructor(world: World, faults: readonly MessageFault[]) {
    this.#world = world;
    this.#pipelines = new Pipelines(world);
    this.#faults = new Map(faults.map((fault) => [`${fault.client} ${fault.store} ${fault.message}`, fault]));
  }

  send(client: Client, store: number, command: readonly string[]): Promise<unknown> {
    const { timeline, history, plan, witness } = this.#world;
    const number = client.countMessage(store);
    const pipeline = client.plan.pipelines ? this.#pipelines.join(client, store) : undefined;
    const request = pipeline?.number ?? number;
    const random = randomOf(plan.seed, "trip", client.id, store, request);
    const planned = this.#faults.get(`${client.id} ${store} ${request}`);
    const fault = pipeline ? pipeline.faultOfLastCommand(planned) : planned;
    const sentAt = timeline.now;
    const line = plan.servers.length > 1 ? `s${store}#${number}` : `#${number}`;
    const meaning = meaningOf(command);
    const askedAt = witness.requests.commandAskedAt(meaning) ?? sentAt;
    const message = { ...meaning, client, store, number, command, sentAt, askedAt, executions: 0, denied: false };
    for (const part of splitByLock(message)) witness.sent(part);
    const delay = this.#delayOf(message, "slow-requests") + this.#delayOf(message, "slow-replies");
    if (fault) witness.count(`fault: ${fault.kind}`);
    if (fault || delay) client.unsettle(sentAt + delay + (fault?.ms ?? 0));
    history.add(() => `c${client.id} sends ${line} ${describe(message)}${fault ? `, ${fault.kind} ${fault.ms}` : ""}`);
    return new Promise((resolve, reject) => {
      const tell = (answer: Answer) =>
        client.clock.whenAwake(() => {
          history.add(
            () =>
              `c${client.id} gets ${line} ${"error" in answer ? answer.error.message : JSON.stringify(answer.value)}`,
          );
          if ("error" in answer && answer.error.message.startsWith("NOPERM")) client.refuseRight();
          witness.releases.answered(message, answer);
          if ("error" in answer) reject(answer.error);
          else resolve(answer.value);
          if ("value" in answer) checkReply(witness, message, answer.value);
        });
      const trip = this.#tripOf(message, random, pipeline);
      this.#carry(message, fault, trip, pipeline ? (answer) => pipeline.respond(() => tell(answer)) : tell);
    });
  }

  slowDown(period: SlowPeriod): void {
    this.#slowPeriods.push(period);
  }

  #delayOf({ store, sentAt }: Message, kind: SlowPeriod["kind"]): number {
    const periods = this.#slowPeriods.filter(
      (each) => each.kind === kind && each.store === store && sentAt < each.until,
    );
    return Math.max(0, ...periods.map(({ by }) => by));
  }

  #tripOf(message: Message, random: Random, pipeline: Pipeline | undefined): Trip {
    const { trip } = this.#world.plan;
    const there = random.between(0.05, trip);
    const back = random.between(0.05, trip);
    // A pipeline is not atomic: its later commands run later, but all of their replies arrive together.
    const lag = pipeline ? back * (1 - 1 / pipeline.size) : 0;
    return {
      there: there + lag + this.#delayOf(message, "slow-requests"),
      back: back - lag + this.#delayOf(message, "slow-replies"),
    };
  }

  #carry(
    message: Message,
    fault: MessageFault | undefined,
    { there, back }: Trip,
    tell: (answer: Answer) => void,
  ): void {
    const { timeline } = this.#world;
    const { client } = message;
    const { kind, ms = 0, variant = 0 } = fault ?? {};
    const cutThen = client.cut(message.store);

    const execute = (after: number, then: (answer: Answer) => void) =>
      timeline.after(after, () => {
        if (!cutThen) this.#arrive(message, then);
      });
    const reply = (after: number) => (answer: Answer) => {
      const server = this.#world.servers[message.store] as Server;
      const { lives } = server;
      timeline.after(after, () => {
        if (!client.cut(message.store) && server.lives === lives) tell(answer);
      });
    };
    const fail = (after: number, text: string, definitive?: boolean) =>
      timeline.after(after, () => tell({ error: Object.assign(new Error(text), definitive && { definitive }) }));
    const nothing = () => {};
    const round = there + back;

    switch (kind) {
      case undefined:
        execute(there, reply(back));
        break;
      case "delay":
        execute(there + ms, reply(back));
        break;
      case "drop-request":
        if (variant < 0.5) fail(round, "socket closed");
        break;
      case "drop-reply":
        execute(there, nothing);
        break;
      case "reset-before":
        fail(round, "read ECONNRESET");
        break;
      case "reset-after":
        execute(there, () => fail(back, "read ECONNRESET"));
        break;
      case "duplicate":
        execute(there, variant < 0.5 ? reply(back) : nothing);
        execute(there, variant < 0.5 ? nothing : reply(back));
        break;
      case "late-copy":
        execute(there, reply(back));
        execute(there + ms, nothing);
        break;
      case "held-back":
        if (variant < 0.5) fail(round, "the request timed out");
        execute(there + ms, nothing);
        break;
      case "slow-reply":
        execute(there, reply(back + ms));
        break;
      case "refused":
        fail(round, "HTTP 403: refused", true);
        break;
      case "resent-refused":
        message.denied = true;
        execute(there, () => fail(back, "LOADING Redis is loading the dataset in memory"));
        break;
      case "loading":
        fail(round, "LOADING Redis is loading the dataset in memory");
        break;
      case "read-only":
        fail(round, "READONLY You can't write against a read only replica.");
        break;
      case "out-of-memory":
        fail(round, "OOM command not allowed when used memory > 'maxmemory'.");
        break;
      case "malformed":
        execute(there, () => reply(back)({ value: GARBAGE[Math.floor(variant * GARBAGE.length)] }));
        break;
    }
  }

  /** A stalled server executes the command when it resumes, unless it has restarted in the meantime. */
  #arrive(message: Message, then: (answer: Answer) => void): void {
    const { servers, timeline } = this.#world;
    const server = servers[message.store] as Server;
    if (!server.hangs) {
      then(this.#execute(message));
      return;
    }
    const { lives } = server;
    timeline.after(server.hungUntil - timeline.now, () => {
      if (server.lives === lives) this.#arrive(message, then);
    });
  }

  #execute(message: Message): Answer {
    const { servers, witness } = this.#world;
    const server = servers[message.store] as Server;
    if (server.down) return { error: new Error("connect ECONNREFUSED") };
    if (server.refuses) {
      // A duplicate may still be executed later.
      message.denied = true;
      return { error: new Error("LOADING Redis is loading the dataset in memory") };
    }
    const refusal = refusalOf(message, server);
    if (refusal) {
      message.denied = true;
      witness.count(`server: ${refusal.message.split(" ")[0]}`);
      if (refusal.message.startsWith("NOPERM")) witness.requests.refusedRight(labelOf(message.token));
      return { error: refusal };
    }
    message.executions++;
    const clock = server.clock();
    const parts = splitByLock(message).map((part) => ({
      message: part,
      before: server.peek(part.lock),
      recordBefore: server.peek(part.record)?.value,
      hadReceipt: hasReceipt(part, server),
      companyBefore: companyOf(server, part.lock),
    }));
    let reply: unknown;
    try {
      reply = server.execute(message.command);
    } catch (thrown) {
      witness.count(`server: ${(thrown as Error).message.split(" ")[0]}`);
      return { error: thrown as Error };
    }
    if (message.kind === "get-many") return { value: reply };

    for (const part of parts) {
      const { lock } = part.message;
      const [after, companyAfter] = [server.peek(lock), companyOf(server, lock)];
      witness.executed({ ...part, server, after, companyAfter, reply, clock });
    }
    return { value: reply };
  }
}

export function describe({ kind, token, lock, more }: Meaning): string {
  return `${kind} ${lock} ${token.slice(0, 5)}… ${labelOf(token)} ${more.join(" ").replace(/t[\w-]{22}/g, (id) => `${id.slice(0, 5)}…`)}`;
}
