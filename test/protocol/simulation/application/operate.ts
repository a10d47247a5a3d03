import type { Close, Operate } from "../planner/plan.ts";
import type { World } from "../world/world.ts";
import { call, codeOf } from "./call.ts";
import type { Client } from "./client.ts";

/** Runs an operator task (force, query or list), or closes the client. */
export async function operate(world: World, client: Client, task: Operate | Close): Promise<void> {
  if (task.do === "close") return close(world, client, task.grace);
  const { locks, plan } = client;
  const { name } = task;
  const what = `${task.do} ${name} by c${client.id}`;
  // The most commands that each task sends in sequence. `forceRelease` reads, takes over and then releases.
  const commands = {
    query: world.plan.sharing ? 2 : 1,
    force: 5,
    list: 2 + world.servers.length + world.plan.names.length,
  }[task.do];
  // `list` goes on to the next server after a timeout, which takes two timers that can both be late.
  const extraTimers = task.do === "list" ? 2 * (world.servers.length - 1) : 0;
  const limit = commands * plan.commandTimeout + extraTimers * client.clock.lateness;

  try {
    await call(world, client, what, limit, async () => {
      if (task.do === "force") await (task.fair ? locks.withOptions({ fair: true }) : locks).forceRelease(name);
      else if (task.do === "query") await locks.query(name);
      else
        for await (const snapshot of locks.list())
          if (!snapshot.remaining) world.witness.fail("accurateOutcome", "list() shows a free lock");
    });
    world.witness.count(`${task.do}: answered`);
  } catch (thrown) {
    codeOf(world, what, thrown, task.do === "force" ? "TIMEOUT BACKEND CLOSED" : "BACKEND CLOSED");
  }
}

async function close(world: World, client: Client, grace: number): Promise<void> {
  const { witness } = world;
  const mine = [...witness.holdings].filter((holding) => holding.client === client);
  if (mine.some((holding) => !holding.ended && holding.lease.held)) witness.count("close: with leases held");
  const again = client.closed;
  client.closed = true;
  // A second `close` waits for the first one.
  client.grace = Math.max(client.grace, grace);
  // Each of its steps has a timer of its own, which can be late.
  const limit = client.grace + 6 * (client.plan.commandTimeout + client.clock.lateness);
  await call(world, client, `close c${client.id}`, limit, () => client.locks.close({ grace }));
  client.closedAt = Math.min(client.closedAt, world.timeline.now);
  // Calls that settle on the same reply as `close` may need a few more microtasks.
  for (let hop = 0; hop < 16; hop++) await undefined;
  const open = [...world.calls].filter((each) => each.client === client);
  for (const { what } of open)
    if (/^(acquire|try|request|ifAvailable) /.test(what)) witness.fail("timeLimits", `${what} continues after close()`);
  const { pending } = client.clock;
  // A release after the first `close` may leave a timer that retries an unresponsive quorum server.
  if (!open.length && pending && !(again && witness.election))
    witness.fail("nothingLeft", `${pending} timers are left after close() of c${client.id}`);
  for (const { lease, token } of mine)
    if (lease.held) witness.fail("nothingLeft", `${token.label} is held after close()`);
}
