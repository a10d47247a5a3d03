// Invariants 19 and 20: what a release reports about a lock that it did not find.
import type { LockEvent } from "../../../../src/index.ts";
import type { Client } from "../application/client.ts";
import type { Answer, Execution, Message } from "../world/network.ts";
import type { Witness } from "./witness.ts";

const RELEASES = ["release", "delete-if", "queue-release", "shared-release", "quorum-release"];
const NO_LOCK: unknown[] = [0, "gone", "forced", "unrecorded"];
/** Redis sends these before it has executed anything. */
const REFUSAL = /^(LOADING|READONLY|OOM|HTTP 403)/;

/** One command of a release. It is in doubt until its only copy has shown that it freed nothing. */
interface Command {
  message: Message;
  state: "in doubt" | "refused" | "found no lock";
  hasFreed: boolean;
  /** Whether the server had lost its record of the token, which is reported as a loss however many copies there were. */
  wasForgotten: boolean;
}

const outcomeOf = (reply: unknown): unknown => (Array.isArray(reply) ? reply[0] : reply);

export class Releases {
  readonly #witness: Witness;
  readonly #commands = new Map<Message, Command>();

  constructor(witness: Witness) {
    this.#witness = witness;
  }

  sent(message: Message): void {
    if (!RELEASES.includes(message.kind)) return;
    this.#commands.set(message, { message, state: "in doubt", hasFreed: false, wasForgotten: false });
  }

  executed({ message, reply }: Execution): void {
    const command = this.#commands.get(message);
    if (!command) return;

    command.hasFreed ||= !NO_LOCK.includes(outcomeOf(reply));
    command.wasForgotten ||= outcomeOf(reply) === "unrecorded";
  }

  answered(message: Message, answer: Answer): void {
    const command = this.#commands.get(message);
    if (!command || message.reportedCopies !== 1) return;

    if ("error" in answer && REFUSAL.test(answer.error.message)) command.state = "refused";
    if ("value" in answer && NO_LOCK.includes(outcomeOf(answer.value))) command.state = "found no lock";
  }

  /** Call this before the event has ended its holding. */
  received(client: Client, { type, name, owner, reason }: LockEvent): void {
    for (const { client: holder, token, ended, lease } of this.#witness.holdings) {
      // Two leases with one token have a release each.
      if (holder !== client || token.label !== owner || token.lock !== `lock:${name}` || token.shared) continue;
      if (ended !== "released") continue;

      const byServer = this.#listByServer(client, token.id);
      if (type === "lost" && reason === "deleted") this.#checkLoss(token.label, byServer);
      // The lock may have expired after the work had ended in time.
      if (type === "released" && lease.expiresAt > client.clock.now()) this.#checkSuccess(token.label, byServer);
    }
  }

  #listByServer(client: Client, id: string): Command[][] {
    const own = [...this.#commands.values()].filter(
      ({ message }) => message.client === client && message.token.startsWith(id),
    );
    return this.#witness.world.servers.map((_, store) => own.filter(({ message }) => message.store === store));
  }

  #checkLoss(label: string, byServer: Command[][]): void {
    const isKnownAsFreed = (commands: Command[]) =>
      commands.some(({ hasFreed }) => hasFreed) && !commands.some(({ wasForgotten }) => wasForgotten);

    if (byServer.filter(isKnownAsFreed).length >= this.#witness.world.majority) {
      this.#witness.fail("noFalseLoss", `the release of ${label} has freed its lock, but reports it as deleted`);
    }
  }

  #checkSuccess(label: string, byServer: Command[][]): void {
    const showsLoss = (commands: Command[]) =>
      commands.some(({ state }) => state === "found no lock") && !commands.some(({ state }) => state === "in doubt");

    if (byServer.length - byServer.filter(showsLoss).length < this.#witness.world.majority) {
      this.#witness.fail("noHiddenLoss", `no copy of the release of ${label} found its lock, but it reports success`);
    }
  }
}
