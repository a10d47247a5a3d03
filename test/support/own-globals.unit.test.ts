import { expect, test, vi } from "vitest";
import { withOwnFetch } from "./own-fetch.ts";
import { withOwnFakeTimers } from "./own-timers.ts";

const fetchText = async () => (await fetch("data:,real")).text();

test("the stub answers the test's request, but not one that earlier work sends meanwhile", async () => {
  const realFetch = fetch;
  const stub = async () => new Response("stub");
  // This callback only runs once the stub is installed.
  const earlierWork = Promise.resolve().then(fetchText);

  const answers = await withOwnFetch(stub, async () => ({ earlier: await earlierWork, own: await fetchText() }));

  expect(answers).toEqual({ earlier: "real", own: "stub" });
  expect(fetch).toBe(realFetch);
});

test("the fake clock has the test's timer, but not one that earlier work sets meanwhile", async () => {
  const realSetTimeout = setTimeout;
  // This callback only runs once the fake clock is installed.
  const earlierWork = Promise.resolve().then(() => ({ timer: setTimeout(() => {}, 60_000) }));

  await withOwnFakeTimers(async () => {
    const { timer } = await earlierWork;
    setTimeout(() => {}, 60_000);

    const count = vi.getTimerCount();
    clearTimeout(timer);
    expect(count).toBe(1);
  });

  expect(setTimeout).toBe(realSetTimeout);
});
