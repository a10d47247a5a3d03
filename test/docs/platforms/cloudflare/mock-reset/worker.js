// A Worker on the walkthrough's mock. It holds its lock until `state.isPaused` is false.
import { getLocks } from "./locks.js";

export const state = { isPaused: false, arrived: 0 };

async function work({ signal }) {
  while (state.isPaused) await scheduler.wait(5, { signal });
  return "done";
}

export default {
  async fetch(_request, _env, ctx) {
    state.arrived++;
    const result = getLocks().request("job", { wait: "1m", waitUntil: ctx }, work);
    return new Response(await result.catch((error) => error.code));
  },
};
