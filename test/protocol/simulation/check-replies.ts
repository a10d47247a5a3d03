import type { Message } from "./network.ts";
import type { Witness } from "./witness.ts";

/** Checks how a client reacts to a reply. */
export function checkReply(witness: Witness, message: Message, value: unknown): void {
  const { kind, client, token } = message;
  witness.election?.crowd.delivered(message, witness.world.timeline.now);
  if (["acquire", "set", "line-acquire", "shared-acquire"].includes(kind)) checkLateGrant(witness, message, value);
  witness.waits.replied(message, value);
  if (!["extend", "verify", "shared-extend"].includes(kind) || !Array.isArray(value) || value[0] === "held") return;
  // With `fence: false`, the client sends a second request to learn why the lock was lost.
  if (/^(extend|verify)$/.test(kind) && message.keys.length === 1) return;
  const { timeline, plan } = witness.world;
  if (plan.messages.length || plan.mishaps.length) return;
  // Without faults, no reply to a renewal is late, so the client must act on each one. After NOSCRIPT the adapter
  // resends the script within the same timeout.
  const took = timeline.now - message.sentAt + (message.command[0] === "EVAL" ? 2 * plan.trip : 0);
  for (const holding of witness.holdings) {
    if (holding.client !== client || holding.token.id !== token.slice(0, 23)) continue;
    if (took > Math.min(client.plan.commandTimeout, holding.ttl / 3) / 1.01 - 1) continue;
    timeline.after(0, () => {
      if (!holding.ended && holding.wasHeld && !holding.token.releaseSent)
        witness.fail(2, `${holding.token.label} continues after the response ${value[0]}`);
    });
  }
}

/** Counts grants that the client released because their reply arrived too late to use. */
function checkLateGrant(witness: Witness, { token }: Message, value: unknown): void {
  if (value !== "OK" && !(Array.isArray(value) && value[0] === "granted")) return;
  const facts = witness.tokens.get(token.slice(0, 23));
  if (!facts || facts.leased || facts.releaseSent) return;
  witness.world.timeline.after(0, () => {
    if (!facts.leased && facts.releaseSent) witness.count("call: a grant with no time left was released");
  });
}
