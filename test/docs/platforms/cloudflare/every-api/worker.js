// A Worker whose requests compete for a lock on memory(). The path selects the API, and where `locks` is created.
import { createLocks } from "holdfast";
import { memory } from "holdfast/memory";
import { respond } from "holdfast/respond";
import { singleFlight } from "holdfast/single-flight";
import { lockManager } from "holdfast/web-locks";

export const REQUESTS = 4;

export const APIS = {
  request: (locks, name, work) => locks.request(name, work),
  acquire: (locks, name, work) => locks.acquire(name).then((lease) => work().then(() => lease.release())),
  wrap: (locks, name, work) => locks.wrap(work, { name })(),
  fair: (locks, name, work) => locks.request(name, { fair: true }, work),
  semaphore: (locks, name, work) => locks.request(name, { limit: 2 }, work),
  multiKey: (locks, name, work) => locks.request([name, `${name}/other`], work),
  singleFlight: (locks, name, work) => singleFlight(locks, name, { keep: "1m" }, work),
  webLocks: (locks, name, work) => lockManager(locks).request(name, work),
  async respond(locks, name, work) {
    const response = await respond(locks, name, {}, async () => new Response(await work()));
    await response.text();
  },
};

const backend = memory();
const moduleLocks = createLocks(backend);
const countsByName = {};

export default {
  async fetch(request, _env, ctx) {
    const { pathname: name } = new URL(request.url);
    const [, api, scope] = name.split("/");
    const options = { wait: "1m", waitUntil: ctx };
    const locks = scope === "module" ? moduleLocks.withOptions(options) : createLocks(backend, options);

    countsByName[name] ??= { arrived: 0, holders: 0 };
    const counts = countsByName[name];
    counts.arrived++;

    await APIS[api](locks, name, async () => {
      counts.holders++;
      if (counts.holders > (api === "semaphore" ? 2 : 1)) throw new Error("too many holders");

      do await scheduler.wait(5);
      while (counts.arrived < REQUESTS);
      counts.holders--;
      return "done";
    });

    // Only the request itself can read its body.
    return new Response(await request.text());
  },
};
