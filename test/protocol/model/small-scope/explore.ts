import { type Step, stepsOf } from "./steps.ts";
import { Broken, believes, type Rules, type Scope, start, type World } from "./world.ts";

/** An exploration that visits more states than this is not trivial. */
export const ENOUGH = 1000;

export interface Exploration {
  /** The number of distinct states. Those at the last depth are all checked, but only counted up to `ENOUGH`. */
  states: number;
  /** The shortest path to a violated invariant, if there is one. */
  broken?: { property: string; history: string[] };
}

type Path = { label: () => string; before: Path } | undefined;

const history = (path: Path): string[] => (path ? [...history(path.before), path.label()] : []);

/** Explores every step from every state, breadth first, so that the first counterexample is a shortest one. */
export function explore(scope: Scope, changes: Partial<Rules> = {}): Exploration {
  const kept: Rules = { deadlineFrom: "send", freshTokens: true, asksWhenWoken: true, scripts: {} };
  const rules = { ...kept, ...changes };
  const first = start(scope);
  for (const label of scope.after ?? []) {
    const step = stepsOf(first, scope, rules).find((each) => each.label() === label);
    if (!step) throw new Error(`nothing is called "${label}" here`);
    step.take(first);
  }
  const seen = new Set([keyOf(first)]);
  let frontier: { world: World; path: Path }[] = [{ world: first, path: undefined }];
  for (let taken = 0; taken < scope.steps && frontier.length > 0; taken++) {
    const next: typeof frontier = [];
    for (const { world, path } of frontier) {
      for (const step of stepsOf(world, scope, rules)) {
        const after = copy(world);
        const here = { label: step.label, before: path };
        const property = brokenBy(step, after);
        if (property) return { states: seen.size, broken: { property, history: history(here) } };
        // States at the last depth are not expanded, so skip serializing them, which is most of the cost.
        if (taken === scope.steps - 1 && seen.size > ENOUGH) continue;
        const id = keyOf(after);
        if (seen.has(id)) continue;
        seen.add(id);
        next.push({ world: after, path: here });
      }
    }
    frontier = next;
  }
  return { states: seen.size };
}

function brokenBy({ take }: Step, world: World): string | undefined {
  try {
    take(world);
  } catch (error) {
    if (error instanceof Broken) return error.message;
    throw error;
  }
  const holders = world.clients.filter((client) => believes(world, client));
  return holders.length > 1 ? "two clients believe that they hold the lock" : undefined;
}

/** Steps replace in-flight items and stored keys instead of mutating them, so copies can share them. */
const copy = (world: World): World => ({
  ...world,
  clients: world.clients.map((client) => ({ ...client })),
  requests: [...world.requests],
  replies: [...world.replies],
  messages: [...world.messages],
  writes: [...world.writes],
  grants: [...world.grants],
  released: [...world.released],
  queue: world.queue.map((queueEntry) => ({ ...queueEntry })),
  lapses: { ...world.lapses },
});

/** Returns the same key for states that differ only in the order of their in-flight items. */
const keyOf = ({ requests, replies, messages, writes, released, ...rest }: World): string =>
  `${JSON.stringify(rest)}\n${[requests, replies, messages, writes].map(unordered).join("\n")}\n${[...released].sort()}`;

/** Caches the JSON of in-flight items, because many states share them. */
const texts = new WeakMap<object, string>();

function unordered(items: readonly object[]): string {
  const textOf = (item: object) => {
    const text = texts.get(item) ?? JSON.stringify(Object.values(item));
    texts.set(item, text);
    return text;
  };
  return items.map(textOf).sort().join();
}
