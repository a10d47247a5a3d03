// Invariants 19 and 20: what a release reports about a lock that it did not find.
import type { LockEvent } from "../../../../src/index.ts";
import type { Client } from "../application/client.ts";
import type { Answer, Execution, Message } from "../world/network.ts";
import type { Server } from "../world/server.ts";
import type { Holding } from "./facts.ts";
import { namesOf } from "./holdings.ts";
import type { Witness } from "./witness.ts";

const RELEASES = ["release", "queue-release", "shared-release", "quorum-release"];
const NO_LOCK: unknown[] = [0, "gone", "forced", "unrecorded"];

/** A release that takes this many milliseconds may have outlived its receipt. */
const LATE_RELEASE = 15_000;

/** One command of a release, which may be executed several times. */
interface Command {
  message: Message;
  /** What its sender has been told. */
  response: "none" | "error" | "no lock" | "other";
  /** Set once it has freed the lock. The count is from `countUpsets`, and the time is on the server's clock. */
  freed?: { upsets: number; receiptExpires: number };
}

const outcomeOf = (reply: unknown): unknown => (Array.isArray(reply) ? reply[0] : reply);

/** Counts the events after which a server may lack a receipt that should still be there. */
const countUpsets = ({ losses, jumps }: Server): number => losses + jumps;

function mayHaveLostReceipt({ freed }: Command, server: Server): boolean {
  if (!freed) return false;
  if (freed.upsets !== countUpsets(server)) return true;

  // A renamed key keeps the lock's expiry, which even an earlier jump of the server's clock has brought forward.
  return freed.upsets > 0 && server.clock() > freed.receiptExpires;
}

export class Releases {
  readonly #witness: Witness;
  readonly #commands = new Map<Message, Command>();
  #lastAnswered: Message | undefined;

  constructor(witness: Witness) {
    this.#witness = witness;
  }

  sent(message: Message): void {
    if (RELEASES.includes(message.kind)) this.#commands.set(message, { message, response: "none" });
  }

  executed({ message, server, reply, hadReceipt }: Execution): void {
    const command = this.#commands.get(message);
    if (!command) return;

    if (hadReceipt) this.#witness.count("receipt: recognized a copy");
    if (NO_LOCK.includes(outcomeOf(reply))) return;

    const receipt = message.receipt ? server.peek(message.receipt) : undefined;
    command.freed ??= { upsets: countUpsets(server), receiptExpires: receipt?.expires ?? Infinity };
  }

  answered(message: Message, answer: Answer): void {
    const command = this.#commands.get(message);
    if (!command) return;

    this.#lastAnswered = message;
    if ("error" in answer) command.response = "error";
    else command.response = NO_LOCK.includes(outcomeOf(answer.value)) ? "no lock" : "other";
  }

  /** Call this before the event has ended its holding. */
  received(client: Client, { type, name, owner, reason }: LockEvent): void {
    for (const holding of this.#witness.holdings) {
      const { token } = holding;
      // Two leases with one token have a release each.
      if (holding.client !== client || token.label !== owner || token.lock !== `lock:${name}` || token.shared) continue;
      if (holding.ended !== "released") continue;
      if (this.#followsOtherToken(holding)) continue;

      if (type === "lost" && reason === "deleted") this.#checkLoss(holding);
      if (type === "released") this.#checkSuccess(holding);
    }
  }

  /** A multi-key call that has started over may still be releasing its earlier locks, whose events look the same. */
  #followsOtherToken({ client, token, lease }: Holding): boolean {
    if (namesOf(lease).length === 1) return false;

    const last = this.#lastAnswered;
    return last?.client === client && last.lock === token.lock && !last.token.startsWith(token.id);
  }

  #listByServer({ client, token }: Holding): Command[][] {
    const own = [...this.#commands.values()].filter(
      ({ message }) => message.client === client && message.token.startsWith(token.id),
    );
    return this.#witness.world.servers.map((_, store) => own.filter(({ message }) => message.store === store));
  }

  #checkLoss(holding: Holding): void {
    const { servers, majority, broken } = this.#witness.world;
    // To a clock that falls behind, the lease outlasts a receipt that has the lock's TTL.
    if (broken.includes("drift") || broken.includes("unseen-pause")) return;

    // Without a receipt, only a tombstone shows that a permit was released, and an operator may have deleted that.
    const mayBeForgotten = this.#witness.companies?.deleted.has(holding.token.lock);
    const leftTrace = ({ freed, message }: Command) => freed && (message.receipt || !mayBeForgotten);
    const knowsOfRelease = (commands: Command[], store: number) =>
      commands.some(leftTrace) && !commands.some((command) => mayHaveLostReceipt(command, servers[store] as Server));

    if (this.#listByServer(holding).filter(knowsOfRelease).length >= majority) {
      const { label } = holding.token;
      this.#witness.fail("noFalseLoss", `the release of ${label} has freed its lock, but reports it as deleted`);
    } else {
      this.#witness.count("receipt: its absence showed a loss");
    }
  }

  #checkSuccess(holding: Holding): void {
    if (hasExpiredAfterWork(holding)) return;

    const byServer = this.#listByServer(holding);
    const mayHaveHeld = byServer.filter((commands) => !this.#showsLoss(commands));
    if (mayHaveHeld.length >= this.#witness.world.majority) return;

    const { label } = holding.token;
    this.#witness.fail("noHiddenLoss", `no copy of the release of ${label} found its lock, but it reports success`);
  }

  /** Whether the client must know that this server lacked the lock. */
  #showsLoss(commands: Command[]): boolean {
    const { timeline, servers } = this.#witness.world;
    const [first] = commands;
    if (!first || commands.some(({ freed }) => freed)) return false;
    if (timeline.now - first.message.sentAt >= LATE_RELEASE) return false;

    const hasFailed = commands.some(({ response }) => response === "error");
    if (hasFailed && commands.some(({ message }) => !message.receipt)) return false;

    // A quorum only judges its latest attempt, and does not wait for every server.
    return servers.length === 1 || commands.at(-1)?.response === "no lock";
  }
}

export function hasExpiredAfterWork({ lease, client, workEndedInTime }: Holding): boolean {
  if (lease.expiresAt > client.clock.now()) return false;

  // `close` may have begun the release earlier, and a multi-key lease only shows the first of its deadlines.
  return workEndedInTime || client.closed || namesOf(lease).length > 1;
}
