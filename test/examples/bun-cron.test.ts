// A cron script on several hosts: each scheduled run happens once, despite delays and crashes.
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { startMockService } from "../support/network/mock-service.ts";
import { startTcpProxy } from "../support/network/tcp-proxy.ts";
import { BUN } from "../support/processes/executables.ts";
import { startProcess } from "../support/processes/start.ts";
import { replyText } from "../support/redis/resp.ts";
import { countCommands } from "../support/upstash/server.ts";
import { MINUTE, MORNING, SECOND, SET_CLOCK } from "./support/clock.ts";
import { deployed } from "./support/deployed.ts";
import { documentedCost } from "./support/readme-costs.ts";
import { documentedVariables } from "./support/readme-steps.ts";

describe("bun-cron", () => {
  const app = deployed("bun-cron");
  const TAKEN = { code: 0, printed: "skipped: another host has this run\n" };
  const variables = (chat: string) => documentedVariables("bun-cron", { 6379: app.redisUrl, 4000: chat });
  const tick = (job: string, chat: string, time = MORNING) =>
    startProcess(app.folder, [BUN, "--preload", "./set-clock.mjs", "cron.ts"], {
      ...variables(chat),
      JOB: job,
      STARTS_AT: `${time}`,
    });

  beforeAll(() => writeFileSync(join(app.folder, "set-clock.mjs"), SET_CLOCK));

  test("only one host does the work in a given minute, and the next minute runs again", async () => {
    const chat = await startMockService(() => ({ body: "" }));
    await app.redis.send("SET", "visits:digest", "42");
    const ends = await Promise.all([1, 2, 3].map(() => tick("digest", chat.url).ended));
    const said = ends.map(({ printed }) => printed).sort();
    expect(said).toEqual(["sent the digest of 42 visits\n", TAKEN.printed, TAKEN.printed]);

    const late = await countCommands(app.redis, () => tick("digest", chat.url, MORNING + 10 * SECOND).ended);
    expect(late).toMatchObject({ result: TAKEN, commands: documentedCost("bun-cron", "Host that skips the job") });
    const next = await countCommands(app.redis, () => tick("digest", chat.url, MORNING + MINUTE).ended);
    expect(next).toMatchObject({
      result: { code: 0, printed: "sent the digest of 0 visits\n" },
      commands: documentedCost("bun-cron", "Host that runs the job"),
    });
    expect(chat.calls).toHaveLength(2);
  });

  test("a brief outage while the digest is sent does not leave its visits to the next digest", async () => {
    const proxy = await startTcpProxy(Number(new URL(app.redisUrl).port));
    onTestFinished(() => proxy.close());
    const chat = await startMockService(() => proxy.refuse().then(() => ({ body: "" })));
    await app.redis.send("SET", "visits:outage", "5");

    const host = startProcess(app.folder, [BUN, "run", "cron.ts"], {
      ...variables(chat.url),
      REDIS_URL: proxy.url,
      JOB: "outage",
    });
    await chat.called(1);
    await sleep(1500);
    await proxy.listen();

    await host.succeeds();
    expect(replyText(await app.redis.send("GET", "visits:outage"))).toBe("0");
  });

  test("a job that fails, is killed or is stopped is not repeated by the next host", async () => {
    const chat = await startMockService(({ body }) =>
      chat.calls.length === 1 ? { status: 500, body } : new Promise(() => {}),
    );
    expect(await tick("fails", chat.url).ended).toMatchObject({ code: 1 });
    const refused = { code: 1, printed: expect.stringContaining("has failed") };
    expect(await tick("fails", chat.url).ended).toMatchObject(refused);
    for (const signal of ["SIGKILL", "SIGTERM"] as const) {
      const before = chat.calls.length;
      const running = tick(signal, chat.url);
      await chat.called(before + 1);
      running.kill(signal);
      expect(await running.ended).toMatchObject(signal === "SIGTERM" ? { code: 1 } : { signal });
      expect(await tick(signal, chat.url).ended).toMatchObject(signal === "SIGTERM" ? refused : TAKEN);
    }
  });

  test("after SIGTERM, the lock is held until the job has stopped", async () => {
    const chat = await startMockService(() => ({ body: "" }));
    const slowToStop = `export async function sendDigest(_, signal) {
      const stopped = new Promise((resolve) => signal.addEventListener("abort", resolve));
      await fetch(Bun.env.CHAT_WEBHOOK_URL);
      await stopped;
      await Bun.sleep(100);
      console.log("holder:", await Bun.redis.get("lock:slow"));
    }`;
    const script = readFileSync(join(app.folder, "cron.ts"), "utf8").replace(/^import { sendDigest.*/m, slowToStop);
    writeFileSync(join(app.folder, "slow.ts"), script);
    const env = { ...variables(chat.url), JOB: "slow" };
    const running = startProcess(app.folder, [BUN, "run", "slow.ts"], env);
    await chat.called(1);
    running.kill("SIGTERM");
    expect((await running.ended).printed).toMatch(/^holder: t/);
  });
});
