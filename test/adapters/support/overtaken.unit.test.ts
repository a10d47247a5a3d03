import { expect, test } from "vitest";
import { command } from "../../../adapters/command.ts";
import { memory } from "../../../adapters/memory.ts";
import { createLocks, type LockEvent } from "../../../src/index.ts";
import { quorum } from "../../../src/quorum.ts";

test("a quorum does not report a distant server whose connection drops after the lock's release", async () => {
  const { promise: dropped, reject: drop } = Promise.withResolvers<never>();
  const server = memory();
  let commands = 0;
  const distant = command(([, script = "", keyCount, ...rest]) => {
    commands++;
    if (commands === 1) return dropped;
    return server.eval(script, rest.slice(0, Number(keyCount)), rest.slice(Number(keyCount)));
  });
  const failures: LockEvent[] = [];
  const locks = createLocks(quorum([memory(), memory(), distant], { maxTtl: 0 }), {
    onEvent(event) {
      if (event.type === "failed") failures.push(event);
    },
  });

  await locks.request("job", () => {});
  drop(Object.assign(new Error("read ECONNRESET"), { code: "ECONNRESET" }));
  await dropped.catch(() => new Promise(setImmediate));
  await locks.close();

  expect(failures).toEqual([]);
});
