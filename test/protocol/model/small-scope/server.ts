import { MemoryData, portFor } from "../../../support/lua/js-scripts.ts";
import { Broken, type Reply, type Request, type Rules, type Stored, type World } from "./world.ts";

const LOCK = "lock:x";
const RECORD = `fence.7t5:${LOCK}`;
const QUEUE = `queue.b0v5:${LOCK}`;

/** A realistic time, so that expiry times are larger than the scores of queue entries. */
const EPOCH = Date.UTC(2026, 10, 1);

/**
 * Executes a request with the JavaScript ports of the scripts, which other tests compare with Redis. Mutates `world`,
 * and throws if the step violates an invariant.
 */
export function execute(world: World, request: Request, { scripts }: Rules): Reply {
  const { kind, from, token, args, sentAt } = request;
  const data = new MemoryData(() => EPOCH + world.now);
  for (const [key, { value, expires }] of Object.entries(world.stored)) data.set(key, value, expires - world.now);
  data.publish = (who, message) => {
    const [id = ""] = message.split(" ");
    world.messages.push({ who, id });
    return 1;
  };
  const before = world.stored[LOCK];
  const script = scripts[kind] ?? portFor(kind);
  const answer = script(data, [LOCK, RECORD, QUEUE], args) as [string, number, string, string];
  world.stored = {};
  for (const key of [LOCK, RECORD, QUEUE]) {
    const value = data.get(key);
    if (value !== undefined) world.stored[key] = { value, expires: world.now + data.pttl(key) };
  }
  const [outcome, left, fence, value] = answer;
  const said = { outcome, left, fence: Number(fence), value: String(value).slice(1) };
  const reply = { kind, from, token, sentAt, ...said };
  judge(world, request, before, reply);
  return reply;
}

/** The token in the lock key, whether or not it has confirmed the handover. */
const holderOf = (stored: Stored | undefined): string => stored?.value.replace("?", "") ?? "";

/** Checks the invariants that apply to a single server step. */
function judge(world: World, request: Request, before: Stored | undefined, { outcome, fence }: Reply): void {
  const { kind, token } = request;
  const after = world.stored[LOCK];
  const [had, has] = [holderOf(before), holderOf(after)];
  const changed = before?.value !== after?.value || before?.expires !== after?.expires;
  if (changed && before && had !== token && had !== `.${token}` && kind !== "force")
    throw new Broken(`${kind} of ${token} changed another holder's key`);
  if (before && after && had === has) {
    if (after.expires < before.expires) throw new Broken(`${kind} shortened a TTL`);
    if (after.expires > before.expires && before.value === after.value && kind !== "extend")
      throw new Broken(`${kind} extended a TTL`);
  }
  for (const queueEntry of world.queue) queueEntry.lapsed ||= (world.lapses[queueEntry.who] ?? 0) <= world.now;
  if (has && has !== had && !has.startsWith(".")) {
    const minted =
      outcome === "granted" && has === token ? fence : Number.parseInt(world.stored[RECORD]?.value ?? "", 10);
    grant(world, request, has, minted);
  }
  if (outcome === "granted" && world.grants.find((each) => each.token === token)?.fence !== fence)
    throw new Broken("a replay changed the fencing token");
  if (kind === "release" || kind === "queue-release") leave(world, token);
  if (kind === "queue-acquire") stand(world, request, outcome);
}

function grant(world: World, { kind, token, args }: Request, holder: string, fence: number): void {
  const { grants, released, queue } = world;
  if (released.includes(holder)) throw new Broken(`${kind} acquired the lock with a released token`);
  if (grants.some((each) => each.token === holder)) throw new Broken(`${kind} brought a lease back`);
  if (grants.some((each) => each.fence >= fence)) throw new Broken("the fencing token did not increase");
  // A new caller may skip the queue when the lock is free, unless it is `fair`.
  const comes = kind === "queue-acquire" && !args[5] && !args[6] && holder === token;
  const first = queue.find((queueEntry) => queueEntry.token === holder || !queueEntry.lapsed);
  if (!comes && first && first.token !== holder) throw new Broken("a caller overtook an earlier waiter");
  world.queue = queue.filter((queueEntry) => queueEntry.token !== holder);
  grants.push({ token: holder, fence });
}

function leave(world: World, token: string): void {
  if (!world.released.includes(token)) world.released.push(token);
  world.queue = world.queue.filter((queueEntry) => queueEntry.token !== token);
  if (world.stored[QUEUE]?.value.includes(token)) throw new Broken("a waiter that left is still queued");
}

function stand(world: World, { token, args }: Request, outcome: string): void {
  const [, , , who = "", life] = args;
  const queueEntry = world.queue.find((each) => each.token === token);
  if (outcome === "spent" && queueEntry && !queueEntry.lapsed) throw new Broken("a queue entry was lost");
  if (outcome === "spent") world.queue = world.queue.filter((each) => each !== queueEntry);
  if (!["handed", "watch", "waiting"].includes(outcome)) return;
  world.lapses[who] = Math.max(world.lapses[who] ?? 0, world.now + Number(life));
  if (!queueEntry) world.queue.push({ token, who, lapsed: false });
}
