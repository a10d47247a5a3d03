import type { Message } from "../world/network.ts";
import type { Witness } from "./witness.ts";

/** Checks how a client reacts to a reply. */
export function checkReply(witness: Witness, message: Message, value: unknown): void {
  const { kind, client, token } = message;
  witness.election?.crowd.delivered(message, witness.world.timeline.now);
  if (["acquire", "set", "queue-acquire", "shared-acquire"].includes(kind)) checkLateGrant(witness, message, value);
  if (kind === "extend" || kind === "shared-extend") checkLateRenewal(witness, message, value);
  witness.waits.replied(message, value);
  if (!["extend", "verify", "shared-extend"].includes(kind) || !Array.isArray(value) || value[0] === "held") return;
  // With `fence: false`, the client sends a second request to learn why the lock was lost.
  if (/^(extend|verify)$/.test(kind) && message.keys.length === 1) return;
  const { timeline, plan } = witness.world;
  if (plan.messages.length || plan.mishaps.length) return;
  // Without faults, no reply to a renewal is late, so the client must act on each one. After NOSCRIPT the adapter
  // resends the script within the same timeout.
  const took = timeline.now - message.sentAt + (message.command[0] === "EVAL" ? 2 * plan.trip : 0);
  const own = [...witness.holdings].filter((each) => each.client === client && each.token.id === token.slice(0, 23));
  for (const holding of own) {
    if (took > Math.min(client.plan.commandTimeout, holding.ttl / 3) / 1.01 - 1) continue;
    timeline.after(0, () => {
      // A lease only reports its first loss, which may have been that `close` stopped it.
      if (holding.isStopped && !holding.lease.held) return;
      // If the token was restored twice, the response only reaches the lease that asked.
      if (own.some(({ ended }) => ended === "lost")) return;
      if (!holding.ended && holding.wasHeld && !holding.token.releaseSent)
        witness.fail("signalBeforeExpiry", `${holding.token.label} continues after the response ${value[0]}`);
    });
  }
}

function isOverdue({ world }: Witness, { client, askedAt }: Message): boolean {
  // After a pause, the client reads the reply before its timeout takes effect.
  if (client.clock.pausedUntil > askedAt) return false;
  return (
    (world.timeline.now - askedAt) * client.plan.clock.rate > client.plan.commandTimeout + 2 * client.clock.lateness + 2
  );
}

/** Counts overdue renewals. Invariant 6: one that arrives after its lease has ended does not move the deadline. */
function checkLateRenewal(witness: Witness, message: Message, value: unknown): void {
  if (!Array.isArray(value) || value[0] !== "held" || !isOverdue(witness, message)) return;

  const { client, token } = message;
  for (const holding of witness.holdings) {
    if (holding.client !== client || holding.lease.token !== token) continue;

    const { ended, lease } = holding;
    const timeLeft = () => lease.expiresAt - client.clock.now();
    const before = timeLeft();
    witness.world.timeline.after(0, () => {
      // `expiresAt` is rounded to milliseconds.
      const isExtended = timeLeft() > before + 1;
      if (isExtended && ended === "lost")
        witness.fail("lostStaysLost", `a late renewal extends the lost lease of ${holding.token.label}`);
      else if (isExtended) witness.count("late renewal: extended a lease");
      else if (ended === "lost") witness.count("late renewal: arrived after the lease was lost");
    });
  }
}

/** Counts overdue grants that the client used, and grants that it released because they arrived too late to use. */
function checkLateGrant(witness: Witness, message: Message, value: unknown): void {
  if (value !== "OK" && !(Array.isArray(value) && value[0] === "granted")) return;
  const facts = witness.tokens.get(message.token.slice(0, 23));
  if (!facts || facts.leased || facts.releaseSent) return;
  witness.world.timeline.after(0, () => {
    if (facts.leased && isOverdue(witness, message)) witness.count("call: a late grant was used");
    if (!facts.leased && facts.releaseSent) witness.count("call: a grant with no time left was released");
  });
}
