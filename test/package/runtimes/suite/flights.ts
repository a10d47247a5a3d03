import { createLocks, type Locks } from "holdfast";
import { memory } from "holdfast/memory";
import { singleFlight } from "holdfast/single-flight";
import { equal } from "./check.ts";
import type { Test } from "./environment.ts";
import type { AddScenario } from "./fixture.ts";

const OPTIONS = { keep: "60s", wait: "60s", retry: { min: 10, max: 40 } } as const;

/** Tests `singleFlight` with and without `share`, on adapters that do not set `sharesProcess`. */
export function flights(tests: Test[], overRest: AddScenario): void {
  for (const share of [undefined, true]) {
    const title = `${share ? "callers of one process" : "independent callers"}: one computes for all`;

    async function run(open: () => Locks, name: string): Promise<void> {
      let computed = 0;
      const compute = async () => {
        await new Promise<void>((resolve) => void setTimeout(resolve, 100));
        return { value: ++computed };
      };
      const one = open();
      const callers = share ? [one, one, one, one] : [one, open(), open(), open()];
      const all = () => Promise.all(callers.map((locks) => singleFlight(locks, name, { ...OPTIONS, share }, compute)));
      const values = [...(await all()), ...(await all())].map(({ value }) => value);
      equal(values.join(), "1,1,1,1,1,1,1,1", "what they have");
      equal((await one.query(name)).held, false, "held in the end");
    }

    overRest(`${title}, over REST`, (lab) => run(lab.locks, lab.name));
    const fn = async () => {
      const store = memory();
      const opened: Locks[] = [];
      const open = () => {
        const locks = createLocks(store);
        opened.push(locks);
        return locks;
      };
      await run(open, "a").finally(() => Promise.all(opened.map((each) => each.close())));
    };
    tests.push({ group: "single flight", name: `${title}, over memory`, fn });
  }
}
