import { type Exchange, type Fault, type FaultKind, type FaultOptions, faultTable } from "../upstash/faults.ts";

export interface FaultHandle {
  /** Resolves when the fault hits its first request, which has arrived but has not been executed yet. */
  hit: Promise<void>;
  /** Resolves when the fault has finished with its first request, including any delayed execution. */
  done: Promise<void>;
  /** Lets a `hold` fault execute its requests, including future ones. Wait for `done` afterwards. */
  release(): void;
}

export interface Faults {
  /** Injects a fault into the next matching request. Multiple faults are queued in order. */
  next(kind: FaultKind, options?: FaultOptions): FaultHandle;
  /** Injects a fault into every matching request that no queued fault claims. */
  always(kind: FaultKind, options?: FaultOptions): FaultHandle;
  /** Removes all planned faults. Requests that were already hit are not affected. */
  clear(): void;
}

export interface ChosenFault {
  kind: FaultKind;
  released: Promise<void>;
  run(x: Exchange): Promise<void>;
}

interface Planned extends FaultHandle {
  options: FaultOptions;
  left: number;
  fault(): ChosenFault;
}

/** Creates a server's fault plan, and the function that picks the fault for a request. */
export function planFaults(): { faults: Faults; choose(commands: string[][]): ChosenFault | undefined } {
  let queue: Planned[] = [];
  let standing: Planned[] = [];
  const fits = ({ when }: FaultOptions, commands: string[][]) => !when || commands.some((command) => when(command));

  return {
    faults: {
      next(kind, options = {}) {
        const one = plan(kind, options, options.times ?? 1);
        queue.push(one);
        return one;
      },
      always(kind, options = {}) {
        const one = plan(kind, options, options.times ?? Number.POSITIVE_INFINITY);
        standing.push(one);
        return one;
      },
      clear() {
        queue = [];
        standing = [];
      },
    },
    choose(commands) {
      const fitting = [...queue, ...standing].find((one) => one.left > 0 && fits(one.options, commands));
      return fitting?.fault();
    },
  };
}

function plan(kind: FaultKind, options: FaultOptions, times: number): Planned {
  const [hit, done, released] = [latch(), latch(), latch()];
  const planned: Planned = {
    options,
    left: times,
    hit: hit.opened,
    done: done.opened,
    release: released.open,
    fault() {
      planned.left--;
      hit.open();
      const run: Fault = faultTable[kind];
      return { kind, released: released.opened, run: (x) => run(x, options).finally(done.open) };
    },
  };
  return planned;
}

/** A promise, and the function that resolves it. */
export function latch(): { opened: Promise<void>; open(): void } {
  const { promise: opened, resolve: open } = Promise.withResolvers<void>();
  return { opened, open };
}
