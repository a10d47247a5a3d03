import type { Twin } from "../../simulation/scripts.ts";

/** The scripts that a polling caller sends, a caller in line, any holder, and an operator. */
export type Kind = "acquire" | "release" | "line-acquire" | "line-release" | "extend" | "query" | "force";

/** The rules of the protocol that an exploration can take out, each with its counterexample in the tests. */
export interface Rules {
  /** Deadlines are counted from before the request that granted was sent. */
  deadlineFrom: "send" | "reply";
  /** A token serves one grant: what follows a clean-up asks with a new one. */
  freshTokens: boolean;
  /** A message makes its waiter ask, and grants nothing. */
  asksWhenWoken: boolean;
  /** Scripts that replace the real ones. */
  scripts: Partial<Record<Kind, Twin>>;
}

/** One name on one server, its clients, and what is on its way between them. Plain data: a state is its own key. */
export interface World {
  /** Milliseconds, for everybody: what clocks do is the simulation's subject. */
  now: number;
  /** What the server has, by key. */
  stored: Record<string, Stored>;
  clients: Client[];
  requests: Request[];
  replies: Reply[];
  messages: Message[];
  /** Writes that a holder has begun and that have yet to reach the resource, and the last one that did. */
  writes: Grant[];
  resource: Grant;
  /** What the server granted so far, in order, and tokens whose release was executed. */
  grants: Grant[];
  released: string[];
  /** Who stands in line as far as the server said, in that order, and by process when their places lapse. */
  seats: { token: string; who: string; lapsed: boolean }[];
  lapses: Record<string, number>;
}

export interface Stored {
  value: string;
  expires: number;
}

export interface Client {
  phase: "asking" | "holding" | "idle" | "crashed";
  token: string;
  /** Its process. */
  who: string;
  /** When it sent the request that took its place in line. */
  joinedAt?: number | undefined;
  /** Until when it believes that it holds. */
  deadline: number;
  fence: number;
  /** Tokens it may still take, extends and writes it may still send. */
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
  /** A copy of a request that was executed already. */
  again: boolean;
}

export interface Reply extends Omit<Request, "args" | "again"> {
  outcome: string;
  left: number;
  fence: number;
  /** What is stored, to whoever looks. */
  value: string;
}

/** Wakes the waiter with this id. */
export interface Message {
  who: string;
  id: string;
}

export interface Grant {
  token: string;
  fence: number;
}

/** A broken property, with its name. */
export class Broken extends Error {}

/** What one exploration consists of: how many clients, and what they may do. */
export interface Scope {
  clients: number;
  steps: number;
  /** Tokens for each client. @default 1 */
  tries?: number;
  /** Extends for each client, the second one for twice the time. @default 0 */
  extends?: number;
  /** Writes for each client to a resource that refuses smaller fences. @default 0 */
  writes?: number;
  /** Milliseconds for which a released name is kept. @default 0 */
  minHold?: number;
  /** Whether an operator forces the lock free, once. @default false */
  operator?: boolean;
  /**
   * Whether to take the steps in which something is lost for good: a request, an answer, a client. Without them it is
   * never delivered, or never acts, in some of the histories, which says the same with fewer steps.
   *
   * @default false
   */
  losses?: boolean;
  /** The process of each: those of one are kept alive in line together. @default they stand in no line */
  line?: string[];
  /** Whether all leave a free lock to those before them, on their first attempt too. @default false */
  fair?: boolean;
  /** What has happened already. */
  after?: string[];
  /** Whether nothing is sent twice, and nobody gives up. @default false */
  calm?: boolean;
}

/** What is explored in full. */
export const SCOPES: Readonly<Record<string, Scope>> = {
  "two clients": { clients: 2, steps: 6 },
  "losses and crashes": { clients: 2, steps: 5, losses: true },
  "waits that go on with a new token": { clients: 2, steps: 5, tries: 2 },
  "extends, also for longer": { clients: 2, steps: 6, extends: 2 },
  "writes to a fenced resource": { clients: 2, steps: 6, writes: 1 },
  "names that are kept after their release": { clients: 2, steps: 6, minHold: 2500 },
  "an operator who forces it free": { clients: 2, steps: 6, operator: true },
  "three clients": { clients: 3, steps: 5 },
};

export const TICK = 1000;

/** One tick can be lost on the way and leaves a rest; two are beyond the ttl. In line it is one more, for a place too. */
export const ttlOf = ({ line }: Scope): number => (line ? 2500 : 1500);

/** The record outlives everything here. */
const LIFE = 3_600_000;

/** The operator comes after the clients. */
export const tokenOf = (client: number, nth: number): string => `t${client}${nth}${"-".repeat(20)}`;

export function start(scope: Scope): World {
  const { clients, operator, tries = 1, extends: extensions = 0, writes = 0, line = [] } = scope;
  const client = (index: number): Client => ({
    phase: "asking",
    token: tokenOf(index, 0),
    who: line[index] ?? "",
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
    seats: [],
    lapses: {},
  };
  for (const index of world.clients.keys()) ask(world, index, scope);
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

export function ask(world: World, from: number, scope: Scope): void {
  const { token, who, joinedAt } = world.clients[from] as Client;
  const ttl = ttlOf(scope);
  if (!scope.line) send(world, from, "acquire", token, ttl, LIFE, "");
  else
    send(
      world,
      from,
      "line-acquire",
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

export function giveBack(world: World, from: number, { line }: Scope, rest: number = 0): void {
  const { token, who } = world.clients[from] as Client;
  if (line) send(world, from, "line-release", token, rest, LIFE, who);
  else send(world, from, "release", token, rest, LIFE);
}

export function takeOver(world: World, from: number, scope: Scope, expected: string): void {
  send(world, from, "force", (world.clients[from] as Client).token, ttlOf(scope), LIFE, expected);
}

export function believes(world: World, { phase, deadline }: Client): boolean {
  return phase === "holding" && world.now < deadline;
}
