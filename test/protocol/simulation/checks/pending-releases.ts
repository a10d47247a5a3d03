import type { Message } from "../world/network.ts";
import type { TokenFacts } from "./facts.ts";

/** The maximum number of releases in flight from one client to one unresponsive server. */
const CROWD = 64;

/** When an acquire was sent to a server and when its reply arrived, in simulation time. */
interface Asked {
  at: number;
  told: number;
  ttl: number;
}

/** Tracks the grants that a client may leave to expire, because it limits its releases in flight and stops on close. */
export class Crowd {
  /** The tokens with an unacknowledged release, by client and server. */
  readonly #untold = new Map<string, Set<string>>();
  /** Connections that have reached the limit at some point. */
  readonly #crowded = new Set<string>();
  readonly #asked = new Map<string, Asked>();

  sent({ kind, client, store, sentAt, more }: Message, { id }: TokenFacts): void {
    const line = `${client.id} ${store}`;
    const key = `${line} ${id}`;
    if (kind === "quorum-acquire" && !this.#asked.has(key))
      this.#asked.set(key, { at: sentAt, told: Number.POSITIVE_INFINITY, ttl: Number(more[0]) });
    if (kind !== "quorum-release") return;
    const untold = this.#untold.get(line) ?? new Set();
    this.#untold.set(line, untold.add(id));
    if (untold.size >= CROWD) this.#crowded.add(line);
  }

  delivered({ kind, client, store, token }: Message, now: number): void {
    const line = `${client.id} ${store}`;
    const id = token.slice(0, 23);
    const asked = this.#asked.get(`${line} ${id}`);
    if (kind === "quorum-acquire" && asked) asked.told = Math.min(asked.told, now);
    if (kind === "quorum-release") this.#untold.get(line)?.delete(id);
  }

  /**
   * Whether a release may be missing: its connection hit the limit, and the reply came after close or after one TTL.
   */
  excuses({ id, client }: TokenFacts, store: number): boolean {
    const line = `${client.id} ${store}`;
    const asked = this.#asked.get(`${line} ${id}`);
    if (!asked || !client.closed || !this.#crowded.has(line)) return false;
    return asked.told > client.closedAt || asked.told - asked.at > asked.ttl;
  }
}
