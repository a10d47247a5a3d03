import { describe, expect, test } from "vitest";
import { sleep } from "../../support/virtual/faults-and-timing.ts";
import { virtualObject } from "../../support/virtual/object.ts";
import { createDoublingVersion, expectTurnsWithoutLoss, SHARED_WORKLOADS } from "./doubled-releases.ts";
import { released, VERSIONS } from "./versions.ts";

describe.for(Object.entries(VERSIONS))(
  "with each release of this version doubled, on an object of %s",
  ([, version]) => {
    function setUp() {
      const { clock, connect } = virtualObject(version);
      const pause = () => sleep(clock, 10);
      const doubling = createDoublingVersion(pause);
      const openLocks = (each = doubling) => each.createLocks(connect({}, each).transport, { clock, wait: "1m" });
      return { clock, pause, doubling, ours: openLocks(), theirs: openLocks(released) };
    }

    test.for(SHARED_WORKLOADS)("Workers of both versions take turns without a loss: %j", async (options) => {
      const { clock, pause, ours, theirs } = setUp();

      await clock.runUntilSettled(expectTurnsWithoutLoss([ours, theirs], { name: "x", options, work: pause }));
    });

    test("a single-flight result reaches the other version", async () => {
      const { clock, doubling, ours, theirs } = setUp();

      await clock.runUntilSettled(doubling.singleFlight(ours, "x", { keep: "1m" }, () => "first"));

      const shared = released.singleFlight(theirs, "x", { keep: "1m" }, () => "second");
      expect(await clock.runUntilSettled(shared)).toBe("first");
    });
  },
);
