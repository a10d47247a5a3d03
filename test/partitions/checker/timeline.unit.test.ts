// The excuses rely on these queries, so each is tested on both sides of its boundaries. Times are in seconds.
import { describe, expect, test } from "vitest";
import type { Event } from "./events.ts";
import { clockSetBack, type Events, failover, historyOf, partition, role, runEvent, stop } from "./small-histories.ts";
import type { Period, Timeline } from "./timeline.ts";

const timelineOf = (...events: Events): Timeline => historyOf(...events).timeline;
const period = (from: number, to = from): Period => ({ from: from * 1000, to: to * 1000 });

/** The event happened at some time in the second before it was recorded. */
const uncertain = (event: Event): Event => ({ ...event, since: event.at - 1000 }) as Event;

describe.each([
  ["a partition", partition(11, 14, ["c1>s1"])],
  ["a crash", stop("s1", 11, 14)],
])("%s", (_, events) => {
  const timeline = timelineOf(events.map(uncertain));

  test("disturbs a link from when it may have begun", () => {
    expect(timeline.wasDisturbed("c1", "s1", period(9.9))).toBe(false);
    expect(timeline.wasDisturbed("c1", "s1", period(10))).toBe(true);
  });

  test("disturbs a link for as long again, and five more seconds", () => {
    expect(timeline.wasDisturbed("s1", "c1", period(23))).toBe(true);
    expect(timeline.wasDisturbed("s1", "c1", period(23.1))).toBe(false);
  });

  test("only makes a server unreachable if it certainly lasts for the whole period", () => {
    expect(timeline.wasUnreachable("s1", "c1", period(11, 13))).toBe(true);
    expect(timeline.wasUnreachable("s1", "c1", period(10.9, 13))).toBe(false);
    expect(timeline.wasUnreachable("s1", "c1", period(11, 14.1))).toBe(false);
  });
});

test("a link that is part of two partitions in a row stays broken until the second ends", () => {
  const first = runEvent(10, { type: "partition", links: [{ from: "c1", to: "s1", percent: 100 }] });
  const timeline = timelineOf(first, partition(12, 14, ["c1>s1", "c1>s2"]));

  expect(timeline.wasUnreachable("s1", "c1", period(11, 13))).toBe(true);
  expect(timeline.wasUnreachable("s1", "c1", period(15))).toBe(false);
});

test("each crash of a server counts separately, from when it may have begun", () => {
  const { crashes } = timelineOf(stop("s1", 2, 3), stop("s1", 21, 22).map(uncertain));

  expect(crashes.map(({ from, to }) => ({ from, to }))).toEqual([period(2), period(20, 21)]);
});

test("a process that exits by itself is no disturbance", () => {
  const timeline = timelineOf(runEvent(1, { type: "crash", host: "s1", code: 1 }));

  expect(timeline.wasDisturbed("c1", "s1", period(2))).toBe(false);
});

test("a server is only known to be a replica between the first and last times that it said so", () => {
  const timeline = timelineOf([role(10, "s1", "replica"), role(21, "s1", "primary")].map(uncertain));

  expect(timeline.wasReplica("s1", period(10, 20))).toBe(true);
  expect(timeline.wasReplica("s1", period(9.9, 20))).toBe(false);
  expect(timeline.wasReplica("s1", period(10, 20.1))).toBe(false);
  expect(timeline.wasReplica("s2", period(10, 20))).toBe(false);
});

test("a failover lasts from when a promotion may have happened until the old primary is a replica", () => {
  const fault = runEvent(12, { type: "fault", fault: "isolate", server: "s1" });
  const { failovers } = timelineOf(failover(11, 20).map(uncertain), fault);

  expect(failovers.map(({ from, to }) => ({ from, to }))).toEqual([period(10, 20)]);
});

test("only the steps of a clock during a period add up", () => {
  const timeline = timelineOf([9, 11, 19, 21].map((at) => clockSetBack(at, 1)));

  expect(timeline.setBackDuring(period(10, 20))).toBe(2000);
});
