/**
 * Programs for `navigator.locks`. Each receives a lock manager and reports what happens. The native manager's output is
 * the expected result.
 */
export interface Place {
  locks: LockManager;
  sleep(ms: number): Promise<void>;
}

type Program = (place: Place, say: (what: unknown) => void) => Promise<unknown>;

const named = (error: unknown) => (error instanceof Error ? error.name : error);
const told = <T>(promise: Promise<T>) => promise.then((value) => ({ value }), named);

/** Acquires a lock and holds it until `release` is called. */
async function held(locks: LockManager, name: string, options: LockOptions = {}) {
  const { promise: released, resolve: release } = Promise.withResolvers<void>();
  let over: Promise<unknown> = Promise.resolve();
  await new Promise<void>((granted) => {
    over = told(
      locks.request(name, options, () => {
        granted();
        return released;
      }),
    );
  });
  return { release, over };
}

const EXCLUSIVE: Record<string, Program> = {
  "the callback's result is passed on": async ({ locks }, say) => {
    for (const result of [123, Promise.resolve("later"), undefined]) say(await locks.request("a", () => result));
    say(await told(locks.request("a", () => Promise.reject("reason"))));
    const error = new Error("mine");
    say((await locks.request("a", () => Promise.reject(error)).catch((reason) => reason)) === error);
  },

  "a lock has the requested name and mode": async ({ locks }, say) => {
    for (const name of ["a", "", "a\0b", "\ud800", "\udc00\ud800", "\uffff", "ünï", "a-", "a\\u0020"])
      await locks.request(name, (lock) => say([lock?.name, lock?.mode]));
    await locks.request("\ud800", () => locks.request("\ufffd", (lock) => say(lock?.name)));
    say(await locks.request("a", null as never, (lock) => lock?.mode));
  },

  "arguments are converted according to Web IDL": async ({ locks }, say) => {
    const request = locks.request.bind(locks) as (...args: unknown[]) => Promise<unknown>;
    const name = (lock: Lock) => lock.name;
    const calls: unknown[][] = [
      [],
      ["a"],
      ["a", {}],
      ["a", {}, {}],
      ["a", 5, name],
      ["a", "text", name],
      [Symbol("a"), name],
      [5, name],
      [undefined, name],
      [{ toString: () => "object" }, name],
      ["a", undefined, name],
      ["a", name, name],
      ["a", { mode: "foo" }, name],
      ["a", { mode: null }, name],
      ["a", { mode: { toString: () => "exclusive" } }, name],
      ["a", { mode: undefined, signal: undefined, steal: undefined, ifAvailable: undefined, unknown: 1 }, name],
      ["a", { signal: null }, name],
      ["a", { signal: "text" }, name],
      ["-", name],
      ["-a", name],
      ["-a", { mode: "foo" }, name],
      ["a", { steal: 1, ifAvailable: 1 }, name],
      ["a", { steal: true, mode: "shared" }, name],
      ["a", { steal: true, signal: new AbortController().signal }, name],
      ["a", { ifAvailable: true, signal: new AbortController().signal }, name],
      ["a", { signal: AbortSignal.abort() }, name],
      ["a", { signal: AbortSignal.abort("reason") }, name],
    ];
    for (const call of calls) say(await told(request(...call)));
  },

  "callbacks run one at a time, in request order": async ({ locks, sleep }, say) => {
    const requests = [1, 2, 3, 4].map((number) =>
      locks.request("a", async () => {
        say(`${number} begins`);
        await sleep(10);
        say(`${number} ends`);
      }),
    );
    await Promise.all(requests);
  },

  "a lock is held until the callback settles, and released before request does": async ({ locks, sleep }, say) => {
    const first = await held(locks, "a");
    const second = locks.request("a", () => say("second granted"));
    await locks.request("b", () => say("another name is free"));
    await sleep(20);
    say("first released");
    first.release();
    await second;
    await first.over;
    say(await locks.request("a", { ifAvailable: true }, (lock) => lock?.name));
  },

  "ifAvailable passes null without waiting if the lock is held": async ({ locks }, say) => {
    say(await locks.request("a", { ifAvailable: true }, (lock) => lock?.name));
    const { release, over } = await held(locks, "a");
    say(await locks.request("a", { ifAvailable: true }, (lock) => lock));
    say(await told(locks.request("a", { ifAvailable: true }, () => Promise.reject(new RangeError("mine")))));
    say(await locks.request("b", { ifAvailable: true }, (lock) => lock?.name));
    release();
    say(await over);
  },

  "an abort ends the wait with its reason, but has no effect after the grant": async ({ locks, sleep }, say) => {
    const holder = await held(locks, "a");
    const controllers = [new AbortController(), new AbortController(), new AbortController()];
    const requests = controllers.map(({ signal }, index) =>
      told(locks.request("a", { signal }, () => say(`${index} granted`))),
    );
    await sleep(10);
    controllers[0]?.abort();
    say(await requests[0]);
    controllers[1]?.abort("enough");
    say(await requests[1]);
    holder.release();
    say(await requests[2]);
    controllers[2]?.abort();

    const late = new AbortController();
    const granted = await held(locks, "a", { signal: late.signal });
    late.abort();
    say(await locks.request("a", { ifAvailable: true }, (lock) => lock));
    granted.release();
    say(await granted.over);

    const soon = new AbortController();
    const request = told(locks.request("a", { signal: soon.signal }, () => say("never")));
    soon.abort();
    say(await request);
    say(await locks.request("a", (lock) => lock?.name));
  },

  "query lists held locks, and pending requests in order": async ({ locks, sleep }, say) => {
    const plain = async () => {
      const { held = [], pending = [] } = await locks.query();
      const ids = new Set([...held, ...pending].map(({ clientId }) => clientId));
      const infos = (list: LockInfo[]) => list.map(({ name, mode }) => `${name} ${mode}`);
      say({ held: infos(held).sort(), pending: infos(pending), clients: ids.size });
    };
    await plain();
    const holders = [await held(locks, "a"), await held(locks, "b"), await held(locks, "\ud800")];
    const waiting = ["a", "a", "b"].map((name) => locks.request(name, () => {}));
    await sleep(10);
    await plain();
    await locks.request("b", { ifAvailable: true }, plain);
    for (const { release } of holders) release();
    await Promise.all(waiting);
    await sleep(10);
    await plain();
  },

  "requests within a callback": async ({ locks }, say) => {
    await locks.request("a", () => locks.request("b", () => locks.request("c", (lock) => say(lock?.name))));
    let after: Promise<unknown> | undefined;
    await locks.request("a", () => {
      after = locks.request("a", () => say("after"));
      say("not before");
    });
    await after;
  },
};

const SHARED: Record<string, Program> = {
  "readers share the lock, a writer holds it alone, and readers cannot overtake it": async ({ locks, sleep }, say) => {
    const mode = "shared";
    const readers = [await held(locks, "a", { mode }), await held(locks, "a", { mode })];
    say(await locks.request("a", { ifAvailable: true }, (lock) => lock));
    say(await locks.request("a", { ifAvailable: true, mode }, (lock) => lock?.mode));
    const writer = locks.request("a", async (lock) => {
      say(lock?.mode);
      say(await locks.request("a", { ifAvailable: true, mode }, (reader) => reader));
    });
    await sleep(10);
    say(await locks.request("a", { ifAvailable: true, mode }, (lock) => lock));
    readers[0]?.release();
    await sleep(10);
    say("one reader is left");
    readers[1]?.release();
    await writer;
    say(await locks.request("a", { mode }, (lock) => lock?.mode));
  },

  "readers at the front of the queue are admitted together": async ({ locks, sleep }, say) => {
    const first = await held(locks, "a");
    let inside = 0;
    const modes = ["shared", "shared", "exclusive", "shared", "exclusive", "shared", "shared", "shared"] as const;
    const requests = modes.map((mode, index) =>
      locks.request("a", { mode }, async () => {
        inside++;
        await sleep(10);
        say([index, mode, inside]);
        await sleep(10);
        inside--;
      }),
    );
    await sleep(10);
    first.release();
    await Promise.all(requests);
  },

  "query reports the modes": async ({ locks, sleep }, say) => {
    const readers = [await held(locks, "a", { mode: "shared" }), await held(locks, "a", { mode: "shared" })];
    const waiting = [locks.request("a", () => {}), locks.request("a", { mode: "shared" }, () => {})];
    await sleep(10);
    const { held: holding = [], pending = [] } = await locks.query();
    say(holding.map(({ name, mode }) => [name, mode]));
    say(pending.map(({ name, mode }) => [name, mode]));
    for (const { release } of readers) release();
    await Promise.all(waiting);
  },
};

const STEAL: Record<string, Program> = {
  "steal takes the lock from its holder, ahead of any waiters": async ({ locks }, say) => {
    const steal = true;
    say(await locks.request("a", { steal }, (lock) => lock?.mode));
    const holder = await held(locks, "a");
    const waiting = locks.request("a", () => say("waited"));
    const thief = await held(locks, "a", { steal });
    say(await holder.over);
    holder.release();
    say(await locks.request("a", { ifAvailable: true }, (lock) => lock));
    const another = await held(locks, "a", { steal });
    say(await thief.over);
    another.release();
    await waiting;
    say(await another.over);
  },

  "steal takes the lock from all readers": async ({ locks }, say) => {
    const readers = [await held(locks, "a", { mode: "shared" }), await held(locks, "a", { mode: "shared" })];
    const other = await held(locks, "b");
    say(await locks.request("a", { steal: true }, (lock) => lock?.name));
    for (const { over } of readers) say(await over);
    other.release();
    say(await other.over);
  },
};

export const PROGRAMS: Record<string, Program> = { ...EXCLUSIVE, ...SHARED, ...STEAL };

/** Runs a program and returns everything that it reported. */
export async function run(program: string, place: Place): Promise<unknown[]> {
  const said: unknown[] = [];
  await PROGRAMS[program]?.(place, (what) => said.push(what));
  return said;
}
