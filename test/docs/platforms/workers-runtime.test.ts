// Checks what The Workers runtime says about `acquire` and `request.signal`, in workerd.
import { setTimeout as sleep } from "node:timers/promises";
import { expect, onTestFinished, test, vi } from "vitest";
import { DIRECT_SOCKET, startWorkerd, workerOptionsFor } from "../../support/cloudflare/workerd.ts";
import { sampleBody } from "../../support/docs/samples.ts";
import { startSample } from "../../support/docs/worker-samples.ts";
import { call } from "../../support/network/call.ts";

const CALLS_ACQUIRE_EXAMPLE = `
import { createLocks } from "holdfast";
import { database } from "holdfast/database";

let locks;
const getLocks = () => locks;
let heldAfterWaitUntil;
const waitUntil = (work) => {
  heldAfterWaitUntil = work.then(() => locks.query("inventory")).then(({ held }) => held);
};

export default {
  async fetch(_request, env) {
    locks = createLocks(database(env.DB));
    const { status } = await handleInventory();
    return Response.json({ status, held: await heldAfterWaitUntil });
  },
};`;

test("the acquire example passes waitUntil a promise that covers the work and the release", async () => {
  const work = vi.fn(async () => 1);
  const { fetchText } = await startSample(sampleBody("with-lease.ts") + CALLS_ACQUIRE_EXAMPLE, work);

  expect(await fetchText("/")).toBe('200 {"status":200,"held":false}');
  expect(work).toHaveBeenCalledOnce();
});

const WATCHES_SIGNAL = `
const state = { arrived: false, aborted: false };
export default {
  async fetch(request, _env, ctx) {
    if (request.url.endsWith("/state")) return Response.json(state);
    request.signal.addEventListener("abort", () => (state.aborted = true));
    state.arrived = true;
    const work = scheduler.wait(60_000);
    ctx.waitUntil(work);
    await work;
    return Response.json(null);
  },
};`;

test.each([
  { date: "2026-11-16", flags: [], aborted: false },
  { date: "2026-11-16", flags: ["enable_request_signal"], aborted: true },
  { date: "2026-11-17", flags: [], aborted: true },
])("a disconnect aborts request.signal at $date with the flags $flags: $aborted", async ({ date, flags, aborted }) => {
  const miniflare = startWorkerd({
    ...workerOptionsFor(WATCHES_SIGNAL),
    compatibilityDate: date,
    compatibilityFlags: flags,
    ...DIRECT_SOCKET,
  });
  onTestFinished(() => miniflare.dispose());
  const url = await miniflare.unsafeGetDirectURL();
  const state = () => call(new URL("/state", url), null).answer;
  const { leave } = call(url, null);
  await expect.poll(state).toMatchObject({ arrived: true });
  leave();
  if (!aborted) await sleep(500);
  await expect.poll(state, { timeout: 10_000 }).toMatchObject({ aborted });
});
