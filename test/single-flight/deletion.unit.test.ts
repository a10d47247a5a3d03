import { expect, test } from "vitest";
import type { Locks } from "../../src/index.ts";
import { deleteResult, singleFlight } from "../../src/single-flight.ts";
import type { VirtualClock } from "../../src/testing/virtual-clock.ts";
import { rejection } from "../support/outcome.ts";
import { lockKeys, virtualLocks } from "../support/virtual/locks.ts";
import { onlyForCommand, setTreatments, virtualQuorum } from "../support/virtual/quorum.ts";
import { BLACK_HOLE, type Call, type Treatment } from "../support/virtual/wire.ts";
import { KEEP } from "./support.ts";

const replyError = (message: string): Error => Object.assign(new Error(message), { name: "ReplyError" });
const REFUSED: Treatment = { refuses: replyError("WRONGPASS invalid username-password pair") };

function read({ clock, rival }: { clock: VirtualClock; rival: Locks }, value: string): Promise<string> {
  return clock.runUntilSettled(singleFlight(rival, "x", KEEP, () => value));
}

test("deleteResult rejects with the reason if its write is refused, and frees the lock", async () => {
  const world = virtualLocks();
  await read(world, "old");
  world.network.treat = onlyForCommand("result-release", REFUSED);

  const error = await world.clock.runUntilSettled(rejection(deleteResult(world.locks, "x")));

  expect(error).toMatchObject({ code: "BACKEND", message: expect.stringContaining("WRONGPASS") });
  expect(lockKeys(world.store)).toEqual([]);
  expect(await read(world, "new")).toBe("old");
});

test("deleteResult rejects if the release after a refused write loses its response", async () => {
  const world = virtualLocks();
  await read(world, "old");
  world.network.treat = ({ command, nth }) => {
    if (nth > 1) return undefined;
    if (command === "result-release") return REFUSED;
    return command === "release" ? { throws: new Error("connection reset") } : undefined;
  };

  const error = await world.clock.runUntilSettled(rejection(deleteResult(world.locks, "x")));

  expect(error).toMatchObject({ code: "BACKEND" });
  expect(await read(world, "new")).toBe("old");
});

test("deleteResult resolves if a full Redis refuses the write, because the script then deletes the result", async () => {
  const world = virtualLocks();
  const intercepted = ["refused", -1, "", "=OOM command not allowed when used memory > 'maxmemory'."];
  world.network.treat = onlyForCommand("result-release", { intercepted });

  await expect(world.clock.runUntilSettled(deleteResult(world.locks, "x"))).resolves.toBeUndefined();
});

test("deleteResult succeeds without permission for the wait queue", async () => {
  const world = virtualLocks();
  world.network.wakeups = world.store.wakeups;
  await read(world, "old");
  const refuses = replyError("NOPERM this user has no permissions to access one of the keys used as arguments");
  world.network.treat = ({ keys }) => (keys.some((key) => key.startsWith("queue.")) ? { refuses } : undefined);

  await world.clock.runUntilSettled(deleteResult(world.locks, "x"));

  expect(world.network.sent("queue-release")).toBeGreaterThan(0);
  expect(await read(world, "new")).toBe("new");
});

test("deleteResult rejects if a majority of a quorum refuses the write", async () => {
  const world = virtualQuorum();
  await read(world, "old");
  setTreatments(world, onlyForCommand("flight-store", REFUSED), onlyForCommand("flight-store", REFUSED));

  const error = await world.clock.runUntilSettled(rejection(deleteResult(world.locks, "x")));

  expect(error).toMatchObject({ code: "BACKEND" });
  expect(await read(world, "new")).toBe("old");
});

test("deleteResult rejects if a quorum has lost its lock, and then does not respond to the release", async () => {
  const world = virtualQuorum();
  await read(world, "old");
  const treat = ({ command }: Call): Treatment | undefined => {
    if (command === "flight-store") return { requestDelay: 100 };
    return command.includes("release") ? BLACK_HOLE : undefined;
  };
  setTreatments(world, treat, treat, treat);

  const deletion = rejection(deleteResult(world.locks, "x"));
  await world.clock.advance(50);
  for (const member of world.members) await member.remove("x");

  expect(await world.clock.runUntilSettled(deletion)).toMatchObject({ code: "BACKEND" });
  expect(await read(world, "new")).toBe("old");
  await world.clock.runUntilSettled(world.locks.close());
});
