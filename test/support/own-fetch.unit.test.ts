import { expect, test } from "vitest";
import { withOwnFetch } from "./own-fetch.ts";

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
