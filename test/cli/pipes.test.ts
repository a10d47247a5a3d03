import { execFileSync } from "node:child_process";
import { closeSync, constants, openSync, writeSync } from "node:fs";
import { expect, test } from "vitest";
import { COMMAND, closedLater, freshFile, launch, ownRedis, startsProcesses } from "./support.ts";

startsProcesses();

/** Starts the CLI with its output on a full pipe. */
function startStalled(args: string[]) {
  const path = freshFile();
  execFileSync("mkfifo", [path]);
  const fd = openSync(path, constants.O_RDWR | constants.O_NONBLOCK);
  closedLater({ close: () => closeSync(fd) });
  const buffer = Buffer.alloc(2 ** 21);
  writeSync(fd, buffer);

  return launch(["sh", "-c", 'exec "$@" > "$0" 2>&1', path, process.execPath, COMMAND, ...args]);
}

test.concurrent("a stalled reader does not keep a signal from stopping status --watch", async ({ expect }) => {
  const { url, client } = await ownRedis();
  const running = startStalled(["status", "--watch", "100ms", "--redis", url]);
  await expect.poll(async () => String(await client.send("INFO", "commandstats"))).toMatch(/scan:calls=\d\d/);
  running.child.kill();
  expect((await running.finished).code).toBe(0);
});

test.concurrent.for(["status", "status --json", "reset --all --yes --json"])(
  "%s gives a slow reader every lock",
  async (command) => {
    const { url, client } = await ownRedis();
    const fill = "for i = 1, 1000 do redis.call('SET', ARGV[1] .. i, 'x') end";
    await client.send("EVAL", fill, "0", `lock:${"x".repeat(200)}`);

    const script = '"$@" | { read -r -n 1; sleep 2; cat; }';
    const { finished } = launch([
      "bash",
      "-c",
      script,
      "bash",
      process.execPath,
      COMMAND,
      ...command.split(" "),
      "--redis",
      url,
    ]);

    expect((await finished).stdout.match(/x{200}/g)).toHaveLength(1000);
  },
);
