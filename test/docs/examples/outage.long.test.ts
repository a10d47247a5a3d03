// The example services get SIGTERM while Redis is down, with a command still queued on the locks' client.
import { describe, expect, test, vi } from "vitest";
import { NODE } from "../../support/processes/executables.ts";
import { type RunningProcess, startService } from "../../support/processes/start.ts";
import { deployed } from "./support/deployed.ts";

/** The time that the README of node-service tells the platform to allow before SIGKILL, in milliseconds. */
const TERMINATION_GRACE = 35_000;

async function expectExitOnSigterm(service: RunningProcess): Promise<void> {
  const onEnd = vi.fn();
  service.ended.then(onEnd, onEnd);

  service.kill("SIGTERM");

  await expect.poll(() => onEnd.mock.lastCall, { timeout: TERMINATION_GRACE }).toMatchObject([{ code: 0 }]);
}

describe("node-service", () => {
  const app = deployed("node-service");

  test("exits on SIGTERM while Redis is down", async () => {
    const service = await startService(app.folder, [NODE, "main.ts"], { REDIS_URL: app.redisUrl });
    await fetch(`${service.url}/exports/1`, { method: "POST" });

    await app.stopRedis();
    await fetch(`${service.url}/exports/1`, { method: "POST" });

    await expectExitOnSigterm(service);
  });
});
