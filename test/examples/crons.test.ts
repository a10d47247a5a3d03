// Crons that run on every instance: each scheduled run happens once, despite delays, crashes and duplicate calls.
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { startMockService } from "../support/network/mock-service.ts";
import { startTcpProxy } from "../support/network/tcp-proxy.ts";
import { runCommand } from "../support/processes/command.ts";
import { BUN, NODE, TSC } from "../support/processes/executables.ts";
import { startProcess } from "../support/processes/start.ts";
import { replyText } from "../support/redis/resp.ts";
import { countCommands } from "../support/upstash/server.ts";
import { deployed } from "./support/deployed.ts";
import { documentedCost } from "./support/readme-costs.ts";
import { documentedVariables } from "./support/readme-steps.ts";
import { startWorker } from "./support/worker.ts";

const SECOND = 1000;
const MINUTE = 60 * SECOND;
const HOUR = 60 * MINUTE;

/** Makes a process start at the time in `STARTS_AT`, in milliseconds since 1970. */
const SET_CLOCK = `
const { now } = Date;
const offset = Number(process.env.STARTS_AT) - now();
Date.now = () => now() + offset;`;

const MORNING = Date.UTC(2026, 10, 1, 8);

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
    expect(await tick("fails", chat.url).ended).toMatchObject(TAKEN);
    for (const signal of ["SIGKILL", "SIGTERM"] as const) {
      const before = chat.calls.length;
      const running = tick(signal, chat.url);
      await chat.called(before + 1);
      running.kill(signal);
      expect(await running.ended).toMatchObject(signal === "SIGTERM" ? { code: 1 } : { signal });
      expect(await tick(signal, chat.url).ended).toMatchObject(TAKEN);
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

describe("cloudflare-cron", () => {
  const app = deployed("cloudflare-cron");
  const firstRun = Math.floor(Date.now() / HOUR - 2) * HOUR;
  const at = (minute: number, second = 0) => new Date(firstRun + minute * MINUTE + second * SECOND);
  /** Cloudflare's `scheduledTime` is 4 to 59 seconds past the minute, and differs between the deliveries of a run. */
  const SECONDS_BY_WORKER = [4, 59];

  test("each scheduled run happens once, even if it is redelivered for an hour between later runs", async () => {
    const chat = await startMockService(() => ({ status: chat.calls.length === 4 ? 500 : 200, body: "" }));
    const env = { ...app.upstash, CHAT_WEBHOOK_URL: chat.url };
    const entry = join(app.folder, "src/index.ts");
    const workers = await Promise.all([startWorker(entry, env), startWorker(entry, env)]);
    const deliver = (to: number, minute: number) => workers[to]?.scheduled(at(minute, SECONDS_BY_WORKER[to]));

    expect(await Promise.all([deliver(0, 0), deliver(1, 0), deliver(0, 0)])).toEqual(["ok", "ok", "ok"]);
    for (const minute of [20, 40]) {
      const first = await app.rest.countBilled(async () => deliver(0, minute));
      expect(first.billed).toBe(documentedCost("cloudflare-cron", "Delivery that runs the job"));
      const again = await app.rest.countBilled(async () => deliver(1, minute));
      expect(again.billed).toBe(documentedCost("cloudflare-cron", "Duplicate delivery"));
      expect(await deliver(1, 0)).toBe("ok");
    }
    expect([await deliver(0, 90), await deliver(0, 90), await deliver(1, 90)]).toEqual(["exception", "ok", "ok"]);
    expect(chat.calls).toHaveLength(4);
  });
});

describe("vercel-cron", () => {
  const app = deployed("vercel-cron");
  const SENT = [200, "Sent\n"];
  const SKIPPED = [200, "Skipped\n"];

  // As Vercel does, compile each file to JavaScript, and call the function with a Request in a separate process.
  beforeAll(async () => {
    await runCommand(NODE, [TSC, "--noEmit", "false", "--rootDir", ".", "--outDir", "built"], { cwd: app.folder });
    const url = "https://x.vercel.app/api/digest";
    writeFileSync(
      join(app.folder, "call.ts"),
      `import { GET } from "./built/api/digest.js";${SET_CLOCK}
const answer = await GET(new Request("${url}", { headers: { authorization: process.argv[2] } }));
console.log(JSON.stringify([answer.status, await answer.text()]));`,
    );
  });

  /** Starts a chat, and returns a function that calls the deployed function. */
  async function setUp() {
    await app.redis.send("FLUSHALL");
    const chat = await startMockService(() => ({ body: "" }));
    const env = { ...app.upstash, CRON_SECRET: "secret", CHAT_WEBHOOK_URL: chat.url };
    async function call(time: number, secret = "secret") {
      const { ended } = startProcess(app.folder, [NODE, "call.ts", `Bearer ${secret}`], {
        ...env,
        STARTS_AT: `${time}`,
      });
      return JSON.parse((await ended).printed);
    }
    return { chat, call };
  }

  test("duplicate calls, concurrent or within the hour, send once, and the next day's call sends again", async () => {
    const { crons } = JSON.parse(readFileSync(join(app.folder, "vercel.json"), "utf8"));
    expect(crons).toEqual([{ path: "/api/digest", schedule: "0 8 * * *" }]);
    const { chat, call } = await setUp();

    expect(await call(MORNING, "guess")).toEqual([401, "Unauthorized\n"]);
    expect((await Promise.all([call(MORNING), call(MORNING)])).sort()).toEqual([SENT, SKIPPED]);
    const again = await app.rest.countBilled(() => call(MORNING + 58 * MINUTE));
    expect(again).toEqual({ result: SKIPPED, billed: documentedCost("vercel-cron", "Duplicate call") });
    const next = await app.rest.countBilled(() => call(MORNING + 24 * HOUR));
    expect(next).toEqual({ result: SENT, billed: documentedCost("vercel-cron", "Call that runs the job") });
    expect(chat.calls).toHaveLength(2);
  });
});
