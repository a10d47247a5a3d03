import { expect, test } from "vitest";
import { memory } from "../../../adapters/memory.ts";
import { EXTEND } from "../../../src/protocol/lock-scripts.ts";
import { RESERVED } from "../../../src/protocol/token.ts";

test.each(["worker", "worker-$$", "$&"])("a renewal confirms a lock that is reserved for owner %j", async (owner) => {
  const transport = memory({ clock: { now: () => 0 } });
  const token = `t${"a".repeat(22)}: ${owner}`;
  await transport.set("lock", RESERVED + token, { nx: true, px: 1000 });

  expect(await transport.eval(EXTEND, ["lock"], [token, "5000"])).toEqual(["held", 5000, "", "="]);
  expect(transport.entries()).toEqual([{ key: "lock", value: token, pttl: 5000 }]);
});
