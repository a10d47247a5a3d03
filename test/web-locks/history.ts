import * as fc from "fast-check";
import { expect } from "vitest";
import { memory } from "../../adapters/memory.ts";
import { createLocks } from "../../src/index.ts";
import { virtualClock } from "../../src/testing/virtual-clock.ts";
import { lockManager } from "../../src/web-locks.ts";
import { LockTaskQueue, type Requested, type State } from "./specification.ts";

type Asked = Omit<Requested, "id"> & { signal: boolean };
type Step = { request: Asked } | { settle: number } | { abort: number };

const AGENTS = 3;

const asked: fc.Arbitrary<Asked> = fc
  .record({
    agent: fc.nat(AGENTS - 1),
    name: fc.constantFrom("a", "a", "a", "b"),
    mode: fc.constantFrom<LockMode>("exclusive", "shared"),
    how: fc.constantFrom("waits", "waits", "waits", "signal", "ifAvailable", "steal"),
  })
  .map(({ mode, how, ...rest }) => ({
    ...rest,
    mode: how === "steal" ? "exclusive" : mode,
    signal: how === "signal",
    ifAvailable: how === "ifAvailable",
    steal: how === "steal",
  }));

/** Random sequences of steps by several agents. */
export const histories: fc.Arbitrary<Step[]> = fc.array(
  fc.oneof(
    { weight: 3, arbitrary: fc.record({ request: asked }) },
    { weight: 2, arbitrary: fc.record({ settle: fc.nat(20) }) },
    { weight: 1, arbitrary: fc.record({ abort: fc.nat(20) }) },
  ),
  { maxLength: 30 },
);

/** Makes a request through a manager and tracks its state. */
class Made {
  state: State = "waits";
  readonly #controller = new AbortController();
  #settle = () => {};

  constructor(locks: LockManager, { name, mode, ifAvailable, steal, signal }: Asked) {
    const options = { mode, ifAvailable, steal, ...(signal && { signal: this.#controller.signal }) };
    const callback = (lock: Lock | null) => {
      if (!lock) return "null";
      this.state = "holds";
      return new Promise((resolve) => {
        this.#settle = () => resolve("released");
      });
    };
    locks.request(name, options, callback).then(
      (state) => {
        this.state = state as State;
      },
      (error: Error) => {
        this.state = error.name as State;
      },
    );
  }

  settle(): void {
    this.#settle();
  }

  abort(): void {
    this.#controller.abort();
  }
}

const described = ({ name, mode }: LockInfo) => `${name} ${mode}`;

/**
 * Checks after each step that every request is in the state that the specification requires, and that `query` reports
 * this to every agent.
 */
export async function follows(steps: Step[]): Promise<void> {
  const clock = virtualClock();
  const store = memory({ clock });
  const managers: LockManager[] = Array.from({ length: AGENTS }, (_, agent) =>
    lockManager(createLocks(store, { clock, ttl: "3s" }), { clientId: String(agent) }),
  );
  const expected = new LockTaskQueue();
  const requests: (Made & { signal?: boolean })[] = [];
  for (const step of steps) {
    if ("request" in step) {
      const { request } = step;
      expected.request({ ...request, id: requests.length });
      const made = new Made(managers[request.agent] as LockManager, request);
      requests.push(Object.assign(made, { signal: request.signal }));
    } else if ("settle" in step) {
      expected.settle(step.settle);
      requests[step.settle]?.settle();
    } else if (requests[step.abort]?.signal) {
      expected.abort(step.abort);
      requests[step.abort]?.abort();
    }
    // Just over a third of the TTL, by which time a holder has noticed that its lock was stolen.
    await clock.advance(1100);
    expect(requests.map(({ state }) => state)).toEqual(expected.states);
    for (const [agent, manager] of managers.entries()) {
      const { held = [], pending = [] } = await manager.query();
      expect(held.map(described).sort()).toEqual(expected.held.map(described).sort());
      expect(pending.map(({ name }) => name).sort()).toEqual(expected.pending.map(({ name }) => name).sort());
      const own = expected.pending.filter((request) => request.agent === agent);
      expect(pending.filter(({ clientId }) => clientId === String(agent)).map(described)).toEqual(own.map(described));
    }
  }
}
