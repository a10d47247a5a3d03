import { equal, fails, ok } from "./assert.ts";
import type { Scenario } from "./stage.ts";

/** Names that several hold, and several names that are one lock. */
export function sharing(scenario: Scenario): void {
  scenario("over a quorum it is refused with the reason, and over one server it is not", async ({ locks, several }) => {
    const wishes = [{ limit: 2 }, { mode: "shared" }, { steal: true }] as const;
    for (const options of wishes) {
      if (several) await fails(locks.acquire("x", options), "OPTIONS", `acquire() with ${JSON.stringify(options)}`);
      else await (await locks.acquire("x", options)).release();
    }
    if (several) await fails(locks.acquire(["x", "y"]), "OPTIONS", "acquire() of two names");
  });

  scenario("at most so many hold it at once, and all have one fence", async ({ locks, others, several }) => {
    if (several) return;
    let inside = 0;
    let most = 0;
    const fences = new Set<number>();
    const stay = await locks.acquire("x", { limit: 3, ttl: "1m", owner: "stays" });
    await Promise.all(
      [locks, others, locks, others, locks, others].map((its) =>
        its.request("x", { limit: 3, wait: "30s" }, async ({ fence }) => {
          most = Math.max(most, ++inside);
          fences.add(fence);
          await new Promise((resolve) => setTimeout(resolve, 30));
          inside--;
        }),
      ),
    );
    ok(most <= 2, `beside one that stays there were ${most}`);
    equal([...fences].join(), `${stay.fence}`, "their fences");
    const { holders, held } = await others.query("x");
    equal(JSON.stringify([held, holders.map(({ owner }) => owner)]), '[true,["stays"]]', "who holds it in the end");
    equal(await stay.release(), true, "release()");
  });

  scenario("readers hold it together, and a writer alone", async ({ locks, others, isTaken, isFree, several }) => {
    if (several) return;
    const first = await locks.acquire("x", { mode: "shared" });
    const second = await others.acquire("x", { mode: "shared" });
    await isTaken("x", "while two read");
    equal(await first.release(), true, "release() of the first");
    await isTaken("x", "while one reads");
    equal(await second.verify(), true, "verify() of the second");
    await second.extend("1m");
    equal(await second.release(), true, "release() of the second");
    await isFree("x", "after both");
    const writer = await locks.acquire("x");
    ok(writer.fence > first.fence, "the writer has a larger fence than the readers before it");
    equal(await others.tryAcquire("x", { mode: "shared" }), null, "a reader beside a writer");
    await writer.release();
  });

  scenario("steal takes it at once, from one or from many", async ({ locks, others, several }) => {
    if (several) return;
    const old = [await locks.acquire("x", { limit: 2 }), await locks.acquire("x", { limit: 2 })];
    const first = await others.acquire("x", { steal: true });
    const second = await locks.acquire("x", { steal: true });
    ok(second.fence > first.fence && first.fence > (old[0]?.fence ?? 0), "fences grow");
    for (const lease of [...old, first]) equal(await lease.verify(), false, "verify() of an old holder");
    equal(await second.release(), true, "release()");
  });

  scenario("several names are one lock: all or none", async ({ locks, others, isTaken, isFree, several }) => {
    if (several) return;
    const both = await locks.acquire(["{x}1", "{y}2"]);
    for (const name of ["{x}1", "{y}2"]) await isTaken(name, "while both are held");
    equal(await others.tryAcquire(["{w}0", "{x}1"]), null, "one of them together with another");
    await isFree("{w}0", "after that attempt");
    await both.extend("1m");
    equal(await both.verify(), true, "verify()");
    equal(await both.release(), true, "release()");
    for (const name of ["{x}1", "{y}2"]) await isFree(name, "after the release");
  });
}
