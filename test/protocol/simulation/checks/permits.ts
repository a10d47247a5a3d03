import { labelOf } from "../world/command.ts";
import type { Execution } from "../world/network.ts";
import type { TokenFacts } from "./facts.ts";
import type { Company } from "./lock-state.ts";
import type { Witness } from "./witness.ts";

/** Invariant 5: a request never changes another token's expiry, and only a release shortens its own. */
export function checkOthers(
  witness: Witness,
  { message, server }: Execution,
  { label }: TokenFacts,
  before: Company,
  after: Company,
): void {
  const { kind, token } = message;
  for (const [other, end] of before.places) {
    const now = after.places.get(other);
    // Setting the server's clock back revives a released token, and a late duplicate of its release ends it again.
    if (other === `.${token}` && (server.losses || server.jumps)) continue;
    if (other !== token) {
      if (now !== end) witness.fail("keyOwnership", `${kind} of ${label} changed the permit of ${labelOf(other)}`);
    } else if (before.value?.[0] === "?") continue;
    else if (now === undefined ? !/^(release|queue-release|shared-release)$/.test(kind) : now < end && end % 1 === 0)
      witness.fail("keyOwnership", `${kind} of ${label} shortened its TTL`);
  }
}

/** Invariant 5: the lock expires with its last holder, and no holder outlives the longest TTL. */
export function checkLife(witness: Witness, { message, server }: Execution, { fence, places, expires }: Company): void {
  const { kind, token, more } = message;
  if (!fence || server.losses || server.jumps) return;
  const last = Math.ceil(Math.max(...places.values()));
  if (places.size && Math.abs(last - expires) > 1)
    witness.fail(
      "keyOwnership",
      `after ${kind} the lock outlasts its last holder by ${(expires - last).toFixed(0)} ms`,
    );
  const end = places.get(token) ?? 0;
  const left = end - server.clock();
  // An unconfirmed holder expires with its queue entry, so skip it. A late duplicate can admit its own token this way.
  const confirmed = end % 1 === 0 && (kind === "shared-acquire" || kind === "shared-extend");
  if (confirmed && more[0] && left > witness.world.longest + 1)
    witness.fail("keyOwnership", `${kind} gives ${labelOf(token)} ${left.toFixed(0)} ms`);
}
