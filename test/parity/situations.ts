import { DOWN } from "../support/virtual/faults-and-timing.ts";
import { BLACK_HOLE } from "../support/virtual/wire.ts";
import { MINUTE, NAME, type Scene, SECOND } from "./scene.ts";

type Action = (scene: Scene) => unknown;

export interface Situation {
  /** Runs before the call. `wait` is how long the call will wait in milliseconds, but at most a minute. */
  before?(scene: Scene, wait: number): unknown;
  /** Runs when the work starts. */
  during?: Action;
  /** Runs at the nth request of the acquisition. Plain `request` sends only one, and gets the fault there. */
  fault?: { nth: number; act: Action };
  /** How long the work takes, in milliseconds. The default is one second. */
  workFor?: number;
  /** The call cannot acquire the lock, unless it steals it. */
  neverAcquires?: boolean;
}

const abort: Action = (scene) => scene.abort();
const close: Action = (scene) => scene.locks.close();
const force: Action = (scene) => scene.rival.forceRelease(NAME);
const refuse: Action = (scene) => scene.treat(DOWN);

function whileBusy(act: Action): Situation {
  return {
    neverAcquires: true,
    async before(scene) {
      await scene.occupy();
      scene.after(2 * SECOND, () => act(scene));
    },
  };
}

function beforeResponse(act: Action): Action {
  return (scene) => {
    scene.treat({ responseDelay: 80 });
    scene.after(10, () => act(scene));
  };
}

function faultsAt(nth: number): Record<string, Situation> {
  return {
    [`short outage at request ${nth}`]: { fault: { nth, act: (scene) => scene.treat(DOWN, 7 * SECOND) } },
    [`aborted in request ${nth}`]: { fault: { nth, act: beforeResponse(abort) } },
    [`closed in request ${nth}`]: { fault: { nth, act: beforeResponse(close) } },
  };
}

export const SITUATIONS: Record<string, Situation> = {
  free: {},
  "work throws": { during: () => Promise.reject(new Error("thrown by the work")) },
  "work of 20m": { workFor: 20 * MINUTE },
  "event loop blocked": { during: (scene) => scene.clock.block(35 * SECOND) },

  "busy for 4s": { before: (scene) => scene.occupy(4 * SECOND) },
  "busy forever": { neverAcquires: true, before: (scene) => scene.occupy() },
  "busy, and another name for most of the wait": {
    neverAcquires: true,
    async before(scene, wait) {
      await scene.occupy();
      if (wait > SECOND) await scene.occupy(wait - 50, "a");
    },
  },
  "busy, with latency": {
    neverAcquires: true,
    before(scene) {
      scene.treat({ responseDelay: 100 });
      return scene.occupy();
    },
  },
  "free at the last moment": {
    before(scene, wait) {
      scene.treat({ responseDelay: 40 });
      return scene.occupy(wait - 70);
    },
  },

  "down for 4s": { before: (scene) => scene.treat(DOWN, 4 * SECOND) },
  "down forever": { neverAcquires: true, before: refuse },
  "silent forever": { neverAcquires: true, before: (scene) => scene.treat(BLACK_HOLE) },
  "down while busy": whileBusy(refuse),
  "down while held": { workFor: MINUTE, during: (scene) => scene.treat(DOWN, 58 * SECOND) },
  "down at the release": { during: (scene) => scene.treat(DOWN, 3 * MINUTE) },
  "response to the release lost": {
    during: (scene) => scene.after(SECOND - 10, () => scene.treat({ throws: new Error("connection reset") }, 11)),
  },

  "aborted before": { neverAcquires: true, before: abort },
  "aborted while busy": whileBusy(abort),
  "aborted while held": { during: abort },
  "closed before": { neverAcquires: true, before: close },
  "closed while busy": whileBusy(close),
  "closed while held": {
    workFor: 8 * SECOND,
    during: (scene) => scene.after(SECOND, () => scene.locks.close({ grace: "3s" })),
  },
  "closed with enough grace": {
    workFor: 35 * SECOND,
    during: (scene) => scene.after(SECOND, () => scene.locks.close({ grace: "1h" })),
  },

  "force-released in short work": { during: force },
  "force-released in long work": { workFor: MINUTE, during: force },
  "force-released by owner": { during: (scene) => scene.rival.forceRelease(NAME, { owner: "me" }) },
  "acquired by the rival": {
    workFor: MINUTE,
    async during(scene) {
      await force(scene);
      await scene.occupy();
    },
  },

  ...faultsAt(2),
  ...faultsAt(3),
};
