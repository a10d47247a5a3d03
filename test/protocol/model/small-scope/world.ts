import type { Port } from "../../../support/lua/js-scripts.ts";

/** The scripts sent by polling callers, queued callers, holders and operators. */
export type Kind = "acquire" | "release" | "queue-acquire" | "queue-release" | "extend" | "query" | "force";

/** Protocol rules that an exploration can disable. The tests find a counterexample for each. */
export interface Rules {
  /** Deadlines count from the time before the successful request was sent. */
  deadlineFrom: "send" | "reply";
  /** A token is granted only once, so a retry after a cleanup uses a new one. */
  freshTokens: boolean;
  /** A notification only makes the waiter send a request, and never grants the lock. */
  asksWhenWoken: boolean;
  /** Scripts that replace the real ones. */
  scripts: Partial<Record<Kind, Port>>;
}

/** One lock on one server, its clients and everything in flight. It is plain data, so its JSON identifies the state. */
export interface World {
  /** A single global clock, in milliseconds. Clock faults are covered by the simulation. */
  now: number;
  /** The server's keys. */
  stored: Record<string, Stored>;
  clients: Client[];
  requests: Request[];
  replies: Reply[];
  messages: Message[];
  /** Writes on their way to the resource. `resource` is the last one that it accepted. */
  writes: Grant[];
  resource: Grant;
  /** The server's grants so far, in order. `released` has the tokens whose release was executed. */
  grants: Grant[];
  released: string[];
  /** The expected queue order, based on the server's replies. `lapses` has the expiry of each process's entries. */
  queue: { token: string; who: string; lapsed: boolean }[];
  lapses: Record<string, number>;
}

export interface Stored {
  value: string;
  expires: number;
}

export interface Client {
  phase: "asking" | "holding" | "idle" | "crashed";
  token: string;
  /** The client's process. */
  who: string;
  /** When it sent the request that queued it. */
  joinedAt?: number | undefined;
  /** Until when it believes that it holds the lock. */
  deadline: number;
  fence: number;
  /** The remaining budgets for new tokens, extensions and writes. */
  tries: number;
  extends: number;
  writes: number;
}

export interface Request {
  kind: Kind;
  from: number;
  token: string;
  args: string[];
  sentAt: number;
  /** Whether this is a duplicate of a request that was already executed. */
  again: boolean;
}

export interface Reply extends Omit<Request, "args" | "again"> {
  outcome: string;
  left: number;
  fence: number;
  /** The value of the lock key, in the reply to a query. */
  value: string;
}

/** A notification for the waiter with this id. */
export interface Message {
  who: string;
  id: string;
}

export interface Grant {
  token: string;
  fence: number;
}

/** An invariant violation. The message names the invariant. */
export class Broken extends Error {}

/** The bounds of one exploration: how many clients there are, and what they may do. */
export interface Scope {
  clients: number;
  steps: number;
  /** Tokens per client. @default 1 */
  tries?: number;
  /** Extensions per client. With two, the first asks for twice the TTL. @default 0 */
  extends?: number;
  /** Writes per client to a resource that checks fencing tokens. @default 0 */
  writes?: number;
  /** How long a released lock is kept, in milliseconds. @default 0 */
  minHold?: number;
  /** Whether an operator force-releases the lock once. @default false */
  operator?: boolean;
  /**
   * Whether to include explicit steps that lose a request, a reply or a client. Without them, some histories still
   * never deliver a message or never run a client, which has the same effect in fewer steps.
   *
   * @default false
   */
  losses?: boolean;
  /** The process of each client. Clients of one process refresh each other's queue entries. @default no wait queue */
  queue?: string[];
  /** Whether callers leave a free lock to earlier waiters, even on their first attempt. @default false */
  fair?: boolean;
  /** The labels of steps to take before the exploration starts. */
  after?: string[];
  /** Whether to leave out duplicated requests and callers that give up. @default false */
  calm?: boolean;
}

/** The scopes that are explored exhaustively. */
export const SCOPES: Readonly<Record<string, Scope>> = {
  "two clients": { clients: 2, steps: 6 },
  "losses and crashes": { clients: 2, steps: 5, losses: true },
  "retries with a new token": { clients: 2, steps: 5, tries: 2 },
  "extensions of different lengths": { clients: 2, steps: 6, extends: 2 },
  "writes to a fenced resource": { clients: 2, steps: 6, writes: 1 },
  "locks that minHold keeps after release": { clients: 2, steps: 6, minHold: 2500 },
  "a forced release": { clients: 2, steps: 6, operator: true },
  "three clients": { clients: 3, steps: 5 },
};

export const TICK = 1000;

/**
 * The TTL outlasts one tick but not two. With a wait queue it is one tick longer, and also applies to queue entries.
 */
export const ttlOf = ({ queue }: Scope): number => (queue ? 2500 : 1500);

/** The TTL of the record, which outlives every exploration. */
const LIFE = 3_600_000;

/** The operator's index follows those of the clients. */
export const tokenOf = (client: number, nth: number): string => `t${client}${nth}${"-".repeat(20)}`;

export function start(scope: Scope): World {
  const { clients, operator, tries = 1, extends: extensions = 0, writes = 0, queue = [] } = scope;
  const client = (index: number): Client => ({
    phase: "asking",
    token: tokenOf(index, 0),
    who: queue[index] ?? "",
    deadline: 0,
    fence: 0,
    tries: tries - 1,
    extends: extensions,
    writes,
  });
  const world: World = {
    now: 0,
    stored: {},
    clients: Array.from({ length: clients }, (_, index) => client(index)),
    requests: [],
    replies: [],
    messages: [],
    writes: [],
    resource: { token: "", fence: 0 },
    grants: [],
    released: [],
    queue: [],
    lapses: {},
  };
  for (const index of world.clients.keys()) sendAcquire(world, index, scope);
  if (operator) {
    world.clients.push({ ...client(clients), phase: "idle" });
    send(world, clients, "query", 1);
  }
  return world;
}

function send(world: World, from: number, kind: Kind, ...args: (string | number)[]): void {
  const { token } = world.clients[from] as Client;
  world.requests.push({ kind, from, token, args: args.map(String), sentAt: world.now, again: false });
}

export function sendAcquire(world: World, from: number, scope: Scope): void {
  const { token, who, joinedAt } = world.clients[from] as Client;
  const ttl = ttlOf(scope);
  if (!scope.queue) send(world, from, "acquire", token, ttl, LIFE, "");
  else
    send(
      world,
      from,
      "queue-acquire",
      token,
      ttl,
      LIFE,
      who,
      ttl,
      joinedAt === undefined ? "" : world.now - joinedAt,
      scope.fair ? 1 : "",
    );
}

export function extend(world: World, from: number, ttl: number): void {
  send(world, from, "extend", (world.clients[from] as Client).token, ttl);
}

export function sendRelease(world: World, from: number, { queue }: Scope, rest: number = 0): void {
  const { token, who } = world.clients[from] as Client;
  if (queue) send(world, from, "queue-release", token, rest, LIFE, who);
  else send(world, from, "release", token, rest, LIFE);
}

export function takeOver(world: World, from: number, scope: Scope, expected: string): void {
  send(world, from, "force", (world.clients[from] as Client).token, ttlOf(scope), LIFE, expected);
}

export function believes(world: World, { phase, deadline }: Client): boolean {
  return phase === "holding" && world.now < deadline;
}
