import { test } from "vitest";
import { fresh, PREFIX, shared, start, startProxyTo, startsProcesses } from "./support.ts";

startsProcesses();

test.concurrent.for([
  ["run", "--quiet", "--", "true"],
  ["lock", "--json"],
])(
  "%s %s reports an outage during a long wait once, and acquires the lock afterwards",
  async ([verb = "", ...rest], { expect }) => {
    const name = fresh();
    await shared().send("SET", PREFIX + name, "x", "PX", "60000");
    let waits = false;
    const way = await startProxyTo(undefined, (bytes) => {
      waits ||= bytes.includes(name);
    });
    const running = start([
      verb,
      name,
      "--wait",
      "1h",
      "--redis",
      way.url,
      "--prefix",
      PREFIX,
      "--timeout",
      "2s",
      ...rest,
    ]);
    await expect.poll(() => waits, { message: "the command did not ask for the lock" }).toBe(true);
    way.blackhole(true);
    way.cut();
    await running.says("Retrying");
    await shared().send("DEL", PREFIX + name);
    way.cut();
    way.blackhole(false);
    const { code, stderr } = await running.finished;
    expect(code).toBe(0);
    if (verb === "run") expect(stderr).toMatch(new RegExp(`^holdfast: .*${name}.*\n$`));
    else expect(JSON.parse(stderr)).toEqual({ event: "retrying", name, message: expect.stringContaining(name) });
  },
);
