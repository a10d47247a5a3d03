import { memory } from "../adapters/memory.ts";
import { contend, type Pace } from "./contender.ts";
import type { Report } from "./events.ts";
import { inMemory } from "./resource.ts";
import type { Contender, Stage } from "./stage.ts";
import { StoppableClock } from "./stoppable-clock.ts";

/**
 * Runs all contenders in this process, without Redis. A crash is simulated by stopping the contender's clock for good.
 */
export function oneProcess(pace: Pace): Stage {
  const transport = memory();
  const resource = inMemory();
  const clocks = new Set<StoppableClock>();

  function contender(name: string, owner: string, report: Report): Contender {
    const clock = new StoppableClock();
    clocks.add(clock);
    const killed = Promise.withResolvers<void>();
    return {
      owner,
      go: () =>
        Promise.race([
          killed.promise,
          contend({ name, owner, pace, transport, resource, report, clock, sleep: (ms) => clock.sleep(ms) }),
        ]),
      kill() {
        clock.stop();
        killed.resolve();
      },
      stop: () => clock.stop(),
      wake: () => clock.wake(),
    };
  }

  return {
    description: "Running in memory, without Redis.",
    pace,
    words: {
      killed: "crashes and never releases the lock",
      stopped: "stalls and cannot renew the lock",
      woken: "resumes where it left off",
    },
    prepare: async (name, owners, report) => owners.map((owner) => contender(name, owner, report)),
    async close() {
      for (const clock of clocks) clock.stop();
    },
  };
}
