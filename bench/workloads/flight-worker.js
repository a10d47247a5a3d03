// One caller of flight.ts in a Worker, with `roundTrip` ms of added latency to its Durable Objects.
import { createLocks } from "holdfast";
import { durableObject } from "holdfast/durable-object";
import { singleFlight } from "holdfast/single-flight";

export { LocksObject } from "holdfast/durable-object";

const sleep = (ms) => new Promise((resolve) => setTimeout(resolve, ms));

export default {
  async fetch(request, { LOCKS }, ctx) {
    const { name, computeTime, roundTrip, options } = await request.json();
    const oneWay = () => sleep(roundTrip / 2);
    const remote = durableObject({
      idFromName: (key) => LOCKS.idFromName(key),
      get: (id) => ({
        async fetch(url, init) {
          await oneWay();
          return LOCKS.get(id).fetch(url, init).finally(oneWay);
        },
      }),
    });
    const listen = (channel, onMessage, key) =>
      remote.wakeups.listen(channel, (message) => oneWay().then(() => onMessage(message)), key);
    const locks = createLocks({ ...remote, wakeups: { ...remote.wakeups, listen } }, { waitUntil: ctx });
    const computed = await singleFlight(locks, name, options, () => sleep(computeTime).then(Date.now));
    return Response.json(Date.now() - computed);
  },
};
