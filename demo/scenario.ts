import { setTimeout as sleep } from "node:timers/promises";
import { type DemoEvent, now } from "./events.ts";
import type { Contender, Stage } from "./stage.ts";

export const OWNERS: string[] = ["ada", "ben", "cleo", "dan", "eve"];

/** In milliseconds. A run that takes longer than this has hung. */
const TIMEOUT = 30_000;

/**
 * Starts the contenders and injects the failures. The first holder crashes. The second is paused, and resumes only
 * after a later holder has written.
 *
 * @param events Receives the events as they arrive.
 */
export async function play(stage: Stage, name: string, events: DemoEvent[]): Promise<void> {
  let holder: string | undefined;
  let crashed: string | undefined;
  let stopped: { contender: Contender; fence: number } | undefined;
  let woken = false;
  const contenders = await stage.prepare(name, OWNERS, (event) => {
    events.push(event);
    if (event.type === "granted") holder = event.who;
    // On a busy machine a contender may lose the lock without our help. Leave it alone in that case.
    if (event.type === "lost" && holder === event.who) holder = undefined;
    if (event.type === "written" && holder === event.who) direct(event.who, event.fence);
  });

  function direct(who: string, fence: number): void {
    const contender = contenders.find(({ owner }) => owner === who) as Contender;
    const happens = (type: "killed" | "stopped" | "woken", owner: string) =>
      events.push({ type, who: owner, at: now() });
    if (!crashed) {
      crashed = who;
      happens("killed", who);
      contender.kill();
    } else if (!stopped && who !== crashed) {
      stopped = { contender, fence };
      happens("stopped", who);
      contender.stop();
    } else if (stopped && !woken && fence > stopped.fence) {
      woken = true;
      happens("woken", stopped.contender.owner);
      stopped.contender.wake();
    }
  }

  const timeout = new AbortController();
  const late = sleep(TIMEOUT, undefined, { signal: timeout.signal }).then(() => {
    throw new Error(`The workers did not finish within ${TIMEOUT / 1000} s.`);
  });
  try {
    await Promise.race([Promise.all(contenders.map((contender) => contender.go())), late]);
  } finally {
    late.catch(() => {});
    timeout.abort();
    // Events arrive from several processes, so sort them by the shared clock.
    events.sort((a, b) => a.at - b.at);
  }
}
