import { execute } from "./server.ts";
import type { Client, Message, Reply, Request, Rules, Scope, World } from "./world.ts";
import { Broken, believes, extend, sendAcquire, sendRelease, TICK, takeOver, tokenOf, ttlOf } from "./world.ts";

/** A possible next event and its effect on the state. */
export interface Step {
  label(): string;
  take(world: World): void;
}

const nameOf = (token: string) => token.slice(0, 3);

/** Lists every possible next step. A process pause is modeled as a reply or a write that arrives late. */
export function stepsOf(world: World, scope: Scope, rules: Rules): Step[] {
  return [
    { label: () => "time passes", take: pass },
    ...world.requests.flatMap((request, index) => onRequest(request, index, scope, rules)),
    ...world.replies.flatMap((reply, index) => onReply(reply, index, scope, rules)),
    ...world.messages.map((message, index) => onMessage(message, index, scope, rules)),
    ...world.clients.flatMap((client, index) => ofClient(world, client, index, scope, rules)),
    ...world.writes.map((_, index) => landing(world, index)),
  ];
}

function pass(world: World): void {
  world.now += TICK;
  world.stored = Object.fromEntries(Object.entries(world.stored).filter(([, { expires }]) => world.now <= expires));
}

function onRequest(request: Request, index: number, { calm, losses }: Scope, rules: Rules): Step[] {
  const { kind, token, again } = request;
  const label = () => `${kind} of ${nameOf(token)}${again ? ", again," : ""} is`;
  const run = (copy: boolean) => (world: World) => {
    if (copy) world.requests[index] = { ...request, again: true };
    else world.requests.splice(index, 1);
    const reply = execute(world, request, rules);
    // No client waits for the reply to a release, or to a duplicate that a proxy sent.
    if (kind !== "release" && kind !== "queue-release" && !again) world.replies.push(reply);
  };
  const found: Step[] = [{ label: () => `${label()} executed`, take: run(false) }];
  if (!again && !calm) found.push({ label: () => `${label()} executed, and a copy stays behind`, take: run(true) });
  if (losses) found.push({ label: () => `${label()} dropped`, take: (world) => void world.requests.splice(index, 1) });
  return found;
}

function onReply(reply: Reply, index: number, scope: Scope, rules: Rules): Step[] {
  const label = () => `${nameOf(reply.token)} hears "${reply.outcome}" to its ${reply.kind}`;
  const lose = (world: World) => void world.replies.splice(index, 1);
  const hear = (world: World) => {
    lose(world);
    receive(world, reply, scope, rules);
  };
  return [{ label, take: hear }, ...(scope.losses ? [{ label: () => `${label()}: it is lost`, take: lose }] : [])];
}

function receive(world: World, reply: Reply, scope: Scope, rules: Rules): void {
  const { kind, from, token, outcome, left, fence, sentAt } = reply;
  const client = world.clients[from] as Client;
  if (client.phase === "crashed") return;
  if (kind === "query" && outcome === "held") takeOver(world, from, scope, reply.value);
  if (kind === "force" && outcome === "granted") sendRelease(world, from, scope);
  if (client.token !== token) return;
  const deadline = (rules.deadlineFrom === "send" ? sentAt : world.now) + left;
  if (kind === "extend" && believes(world, client)) {
    if (outcome === "held") client.deadline = Math.max(client.deadline, deadline);
    else client.phase = "idle";
  }
  if (client.phase !== "asking" || (kind !== "acquire" && kind !== "queue-acquire")) return;
  if (outcome === "granted" && world.now < deadline) Object.assign(client, { phase: "holding", deadline, fence });
  else if (kind === "acquire" || outcome === "granted") giveUp(world, from, scope, rules);
  else if (outcome === "spent") goOn(world, from, scope, rules);
  else client.joinedAt ??= sentAt;
}

function onMessage({ id }: Message, index: number, scope: Scope, { asksWhenWoken }: Rules): Step {
  const take = (world: World) => {
    world.messages.splice(index, 1);
    const from = world.clients.findIndex((each) => each.token === id);
    const client = world.clients[from];
    if (client?.phase !== "asking" || client.joinedAt === undefined) return;
    if (asksWhenWoken) sendAcquire(world, from, scope);
    else Object.assign(client, { phase: "holding", deadline: world.now + ttlOf(scope) });
  };
  return { label: () => `a message for ${nameOf(id)} arrives`, take };
}

function giveUp(world: World, index: number, scope: Scope, rules: Rules): void {
  sendRelease(world, index, scope);
  goOn(world, index, scope, rules);
}

/** Retries with a new token, if the client has attempts left. */
function goOn(world: World, index: number, scope: Scope, { freshTokens }: Rules): void {
  const client = world.clients[index] as Client;
  client.phase = "idle";
  if (client.tries === 0) return;
  client.tries--;
  const token = freshTokens ? tokenOf(index, (scope.tries ?? 1) - client.tries - 1) : client.token;
  Object.assign(client, { phase: "asking", joinedAt: undefined, token });
  sendAcquire(world, index, scope);
}

function ofClient(world: World, client: Client, index: number, scope: Scope, rules: Rules): Step[] {
  const { phase, token, fence } = client;
  const found: Step[] = [];
  const on = (label: string, take: (world: World, client: Client) => void) =>
    found.push({
      label: () => `${nameOf(token)} ${label}`,
      take: (world) => take(world, world.clients[index] as Client),
    });
  if (phase === "asking") {
    if (!scope.calm) on("gives up", (world) => giveUp(world, index, scope, rules));
    const asks = world.requests.some((each) => each.token === token && each.kind === "queue-acquire");
    if (scope.queue && !asks) on("polls", (world) => sendAcquire(world, index, scope));
  }
  if (scope.losses && (phase === "asking" || phase === "holding"))
    on("crashes", (_, client) => {
      client.phase = "crashed";
    });
  if (!believes(world, client)) return found;
  on("releases", (world, client) => {
    sendRelease(world, index, scope, scope.minHold);
    client.phase = "idle";
    if (scope.calm) goOn(world, index, scope, rules);
  });
  if (client.extends)
    on("extends", (world, client) => extend(world, index, ttlOf(scope) * (client.extends-- === 1 ? 1 : 2)));
  if (client.writes)
    on("begins to write", (world, client) => {
      client.writes--;
      world.writes.push({ token, fence });
    });
  return found;
}

/** A write reaches the resource, which rejects a fencing token smaller than one that it has seen. */
function landing({ writes }: World, index: number): Step {
  const write = writes[index] as World["resource"];
  const take = (world: World) => {
    world.writes.splice(index, 1);
    if (write.fence < world.resource.fence) return;
    const granted = (of: string) => world.grants.findIndex(({ token }) => token === of);
    if (granted(write.token) < granted(world.resource.token)) throw new Broken("a stale write was accepted");
    world.resource = write;
  };
  return { label: () => `the write under ${nameOf(write.token)} lands`, take };
}
