import type { Client } from "../application/client.ts";
import { idOf } from "../checks/lock-state.ts";
import type { WakeFault } from "../planner/plan.ts";
import { randomOf } from "./random.ts";
import type { Server } from "./server.ts";
import type { World } from "./world.ts";

/** A client's pub/sub connection, which stays open as long as it has a subscription. */
interface Connection {
  /** The network dropped it silently, so no messages arrive. */
  silent: boolean;
}

/** A client's subscription to a channel. */
interface Subscription {
  client: Client;
  channel: string;
  received: (message: string) => void;
  over: Connection;
}

const fresh = (): Connection => ({ silent: false });

/** Simulates pub/sub. Each message has its own delay, so it can overtake other messages and replies, or be lost. */
export class Channels {
  readonly #world: World;
  readonly #faults: ReadonlyMap<string, WakeFault>;
  readonly #subscriptions = new Set<Subscription>();
  readonly #counts = new Map<string, number>();
  /** The last message sent to each client. */
  readonly #last = new Map<Client, string>();

  constructor(world: World, faults: readonly WakeFault[]) {
    this.#world = world;
    const key = ({ kind, client, message }: WakeFault) => `${kind.split("-")[0]} ${client} ${message}`;
    this.#faults = new Map(faults.map((fault) => [key(fault), fault]));
    for (const server of world.servers) server.publish = (channel, message) => this.#publish(channel, message);
  }

  #number(what: string): number {
    const number = this.#counts.get(what) ?? 0;
    this.#counts.set(what, number + 1);
    return number;
  }

  #of(client: Client): Subscription[] {
    return [...this.#subscriptions].filter((each) => each.client === client);
  }

  /** The number of subscriptions that the client still has open. */
  left(client: Client): number {
    return this.#of(client).length;
  }

  /**
   * Subscribes and resolves to an unsubscribe function. Passing `true` to that reports a dead connection and
   * reconnects.
   */
  listen(client: Client, channel: string, received: (message: string) => void): Promise<(broken?: boolean) => void> {
    const { timeline, plan, witness, history } = this.#world;
    const [server] = this.#world.servers as [Server];
    const number = this.#number(`listen ${client.id}`);
    const random = randomOf(plan.seed, "listen", client.id, number);
    const [there, back] = [random.between(0.05, plan.trip), random.between(0.05, plan.trip)];
    const { kind, ms = 0 } = this.#faults.get(`listen ${client.id} ${number}`) ?? {};
    if (kind) witness.count(`fault: ${kind}`);
    history.add(() => `c${client.id} subscribes to ${channel}${kind ? `, ${kind} ${ms}` : ""}`);
    return new Promise((resolve, reject) => {
      const settle = (then: () => void) =>
        timeline.after(back + (kind === "listen-late" ? ms : 0), () => client.clock.whenAwake(then));
      timeline.after(there, () => {
        const refused = timeline.now < client.listensAgainAt;
        if (refused || kind === "listen-fails" || server.down || client.cut(0)) {
          const why = refused ? "NOPERM No permissions to access a channel" : "socket closed";
          settle(() => reject(new Error(why)));
          return;
        }
        const mine: Subscription = { client, channel, received, over: this.#of(client)[0]?.over ?? fresh() };
        this.#subscriptions.add(mine);
        settle(() =>
          resolve((broken) => {
            this.#subscriptions.delete(mine);
            if (broken) this.#connectAnew([client]);
          }),
        );
      });
    });
  }

  /** Moves all subscriptions of these clients to a new connection to the primary. */
  #connectAnew(clients: readonly Client[]): void {
    for (const client of clients) {
      const over = fresh();
      for (const subscription of this.#of(client)) subscription.over = over;
    }
  }

  #publish(channel: string, message: string): number {
    const { timeline, plan, witness, history } = this.#world;
    const subscriptions = [...this.#subscriptions].filter((each) => each.channel === channel);
    if (!subscriptions.length) witness.count("message: no subscriber");
    for (const subscription of subscriptions) {
      const { client } = subscription;
      const number = this.#number(`wake ${client.id}`);
      const random = randomOf(plan.seed, "wake", client.id, number);
      const { kind, ms = 0 } = this.#faults.get(`wake ${client.id} ${number}`) ?? {};
      if (kind) witness.count(`fault: ${kind}`);
      history.add(
        () => `message to c${client.id}: ${message.slice(0, 5)}…${message.slice(23)}${kind ? `, ${kind} ${ms}` : ""}`,
      );
      if (kind === "wake-lost" || subscription.over.silent || client.cut(0) || timeline.now < client.deafUntil)
        continue;
      this.#last.set(client, message);
      this.#deliver(subscription, message, random.between(0.05, plan.trip) + (kind === "wake-late" ? ms : 0));
      if (kind === "wake-twice") this.#deliver(subscription, message, random.between(0.05, plan.trip) + ms);
    }
    return subscriptions.length;
  }

  #deliver(subscription: Subscription, message: string, after: number): void {
    const { timeline, witness } = this.#world;
    timeline.after(after, () =>
      subscription.client.clock.whenAwake(() => {
        if (!this.#subscriptions.has(subscription)) return;
        witness.count("message: received");
        subscription.received(message);
      }),
    );
  }

  /** Forges a notification for each of the client's waiters, or with `again` replays its last message. */
  forge(client: Client, again: boolean): boolean {
    const { witness, servers, history } = this.#world;
    const waiting = [...witness.waits.open].filter((wait) => wait.client === client && wait.token);
    const fence = Math.floor((servers[0] as Server).clock() * 1000);
    const messages = again ? [this.#last.get(client)] : waiting.map(({ token }) => `${idOf(token)} ${fence}`);
    const sent = messages.flatMap((message) => message ?? []);
    for (const message of sent) {
      history.add(() => `forged message to c${client.id}: ${message.slice(0, 5)}…${message.slice(23)}`);
      for (const subscription of this.#of(client)) this.#deliver(subscription, message, 0);
    }
    return sent.length > 0 && this.left(client) > 0;
  }

  /** Silently drops the client's pub/sub connection. Returns whether it had one. */
  silence(client: Client): boolean {
    for (const { over } of this.#of(client)) over.silent = true;
    return this.left(client) > 0;
  }

  /** Clients reconnect once the server is back up. */
  restarted({ downUntil }: Server): void {
    this.#connectAnew(this.#world.clients);
    for (const client of this.#world.clients) {
      client.unsettle(downUntil);
      client.deafUntil = Math.max(client.deafUntil, downUntil + this.#world.plan.trip);
    }
  }
}
