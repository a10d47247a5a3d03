import { createLocks } from "holdfast";
import { isOverdue, lastRun } from "holdfast/cron";
import { ioredis } from "holdfast/ioredis";
import { Redis } from "ioredis";
import { beforeAll, expect, inject, test } from "vitest";
import { dueToday, expectScheduledRunOnce } from "../scenarios.ts";
import {
  closedLater,
  fresh,
  HERE,
  holdfast,
  ownRedis,
  PREFIX,
  runInSharedProcess,
  shared,
  start,
  startProxyTo,
  startsProcesses,
} from "../support.ts";

startsProcesses();

const ECHO = ["--", "echo", "ran"];
const UNTIL_INPUT = ["--", "sh", "-c", "echo began; read _"];

let application: ReturnType<typeof createLocks>;

beforeAll(() => {
  const redis = new Redis(inject("redisUrl"));
  closedLater({ close: () => redis.disconnect() });
  application = createLocks(ioredis(redis, { wakeups: false }), { prefix: PREFIX });
});

const runWithCron = (name: string, ...rest: string[]) => ["run", name, "--cron", dueToday(), ...rest];
const isFinished = async (name: string) => !!(await lastRun(application, name))?.finishedAt;

test.concurrent("one of three machines runs the job, once its server is reachable", async () => {
  await expectScheduledRunOnce(
    (url, args) => start(["--redis", url, "--prefix", PREFIX, ...args]),
    inject("redisUrl"),
    application,
  );
});

test.concurrent("a run by hand does not count, and a skipped call has an event", async () => {
  const name = fresh();
  const args = [...HERE, "--json", ...runWithCron(name, ...ECHO)];
  await holdfast([...HERE, "run", name, "--", "true"]);

  expect(await holdfast(args)).toMatchObject({ code: 0, stdout: "ran\n" });
  const skipped = await holdfast(args);

  expect([skipped.code, skipped.stdout, JSON.parse(skipped.stderr)]).toEqual([0, "", { event: "skipped", name }]);
});

test.concurrent.for([
  { flags: [], timeZone: "UTC" },
  { flags: ["--time-zone", "Asia/Kathmandu"], timeZone: "Asia/Kathmandu" },
])("the expression is in $timeZone with $flags, whatever the machine's zone is", async ({ flags, timeZone }) => {
  const name = fresh();
  const cron = dueToday(timeZone);

  await holdfast([...HERE, "run", name, "--cron", cron, ...flags, ...ECHO], { TZ: "America/St_Johns" });

  const due = (await lastRun(application, name))?.at.toTemporalInstant().toZonedDateTimeISO(timeZone);
  expect(`${due?.minute} ${due?.hour} * * *`).toBe(cron);
  expect(await isOverdue(application, name, { cron, timeZone, grace: 0 })).toBe(false);
});

test.concurrent.for([
  { how: "fails", rest: ["--", "sh", "-c", "exit 7"], ending: { code: 7 } },
  { how: "is killed", rest: ["--", "sh", "-c", "kill $$"], ending: { signal: "SIGTERM" } },
  { how: "is missing", rest: ["--", "no-such-program"], ending: { code: 127 } },
  { how: "reaches --max-hold", rest: ["--ttl", "8s", "--max-hold", "8s", "--", "sleep", "60"], ending: { code: 114 } },
])(
  "a command that $how is recorded as failed and frees its lock, so a retry exits with 2",
  async ({ rest, ending }) => {
    const name = fresh();
    const args = [...HERE, ...runWithCron(name, ...rest)];

    expect(await holdfast(args)).toMatchObject(ending);

    expect(await lastRun(application, name)).toMatchObject({ failedAt: expect.any(Date), finishedAt: undefined });
    expect((await application.query(name)).held).toBe(false);
    expect(await holdfast(args)).toMatchObject({
      code: 2,
      stderr: expect.stringMatching(/has failed.* without --cron/),
    });
  },
);

test.concurrent("a loss that only the end of the command reveals exits with 114, and finishes nothing", async () => {
  const name = fresh();
  const run = start([...HERE, ...runWithCron(name, "--ttl", "5m", ...UNTIL_INPUT)]);
  await run.says("began");

  await shared().send("DEL", PREFIX + name);
  run.child.stdin?.end("\n");

  expect([(await run.finished).code, await isFinished(name)]).toEqual([114, false]);
});

test.concurrent("a loss that only the release finds exits with 114", async () => {
  const { url } = await ownRedis();
  const way = await startProxyTo(url);
  const run = start(["--redis", way.url, ...runWithCron("job", "--ttl", "5m", ...UNTIL_INPUT)]);
  await run.says("began");

  // Only the release has the key of the result.
  way.rewriteAll(/(?<=\r\n)lock:job(?=\r\n.*result\.)/gs, "lock:bob");
  run.child.stdin?.end("\n");

  expect(await run.finished).toMatchObject({ code: 114, stderr: expect.stringContaining("unprotected") });
});

test.concurrent("a release that fails warns, and keeps the command's exit code", async () => {
  const way = await startProxyTo();
  const run = start([
    "--redis",
    way.url,
    "--prefix",
    PREFIX,
    "--timeout",
    "2s",
    ...runWithCron(fresh(), ...UNTIL_INPUT),
  ]);
  await run.says("began");

  await way.refuse();
  run.child.stdin?.end("\n");

  expect(await run.finished).toMatchObject({ code: 0, stderr: expect.stringContaining("could not be released") });
});

test.concurrent("a finish that Redis refuses to store warns", async () => {
  const { url, client } = await ownRedis();
  const run = start(["--redis", url, ...runWithCron("job", ...UNTIL_INPUT)]);
  await run.says("began");

  await client.send("CONFIG", "SET", "maxmemory", "1");
  run.child.stdin?.end("\n");

  expect(await run.finished).toMatchObject({ code: 0, stderr: expect.stringMatching(/end is not recorded.*OOM/) });
});

test.concurrent("a signal during the wait starts nothing", async () => {
  const name = fresh();
  await using _holder = await application.acquire(name);
  const run = start([...HERE, ...runWithCron(name, ...ECHO)]);
  await run.says("waiting (--wait 1m)");

  run.child.kill("SIGTERM");

  expect(await run.finished).toMatchObject({ signal: "SIGTERM", stdout: "" });
  expect(await lastRun(application, name)).toBeUndefined();
});

test.concurrent.for(["responds", "stays silent"])(
  "a signal while the start is recorded warns if Redis %s",
  async (redis) => {
    const way = await startProxyTo(undefined, (bytes, direction) => {
      if (direction !== "requests" || !bytes.includes('"runs":[[')) return;
      way.blackhole(true, "replies");
      run.child.kill("SIGTERM");
      if (redis === "responds") setTimeout(() => way.blackhole(false), 1000);
    });
    const run = start(["--redis", way.url, "--prefix", PREFIX, ...runWithCron(fresh(), ...ECHO)]);

    const finished = await run.finished;

    expect(finished).toMatchObject({
      signal: "SIGTERM",
      stdout: "",
      stderr: expect.stringContaining("may skip that run"),
    });
  },
);

test.concurrent("a server that stays unreachable exits with 3 after --wait", async () => {
  const way = await startProxyTo();
  await way.refuse();

  const { code, stdout } = await holdfast(["--redis", way.url, ...runWithCron("job", "--wait", "1s", ...ECHO)]);

  expect([code, stdout]).toEqual([3, ""]);
});

test.concurrent("a rejected login fails without waiting", async () => {
  const { url, client } = await ownRedis();
  await client.send("CONFIG", "SET", "requirepass", "right");

  const finished = await holdfast(["--redis", url, ...runWithCron("job", "--wait", "forever", ...ECHO)]);

  expect(finished).toMatchObject({ code: 3, stderr: expect.stringContaining("rejected the login") });
});

test.concurrent("a call that comes long after its run exits with 2, and its message names flags", async () => {
  const [name, cron] = [fresh(), dueToday("UTC", 2)];
  const at = Date.now() - 7_200_000;
  await shared().send("SET", `result.qdb:${PREFIX}${name}`, `1 ={"cron":1,"runs":[[${at},1,${at}]]}`, "PX", "60000");

  const { code, stderr } = await holdfast([...HERE, "run", name, "--cron", cron, ...ECHO]);

  expect(code).toBe(2);
  expect(stderr).toMatch(/Check that --cron and --time-zone match .* use holdfast run without --cron/);
});

test.for([
  [["--cron", "@daily", "--limit", "2"], /--cron.* cannot be used with .*--limit/],
  [["--cron", "@daily", "--weight", "1"], /--weight/],
  [["--cron", "@daily", "--shared"], /--shared/],
  [["--cron", "@daily", "--min-hold", "1h"], /--min-hold/],
  [["--cron", "@daily", "--no-fence"], /--no-fence/],
  [["--time-zone", "UTC"], /--time-zone only applies to --cron/],
  [["--cron", "@daily", "--time-zone", "BST"], /--time-zone must be an IANA/],
  [["--cron", "@daily", "--wait", "0"], /--wait must be .* at least 1s/],
  [["--cron", ""], /--cron must be a cron expression/],
] as const)("%j is a usage error", async ([flags, message]) => {
  const finished = await runInSharedProcess([...HERE, "run", fresh(), ...flags, "--", "true"]);

  expect(finished).toMatchObject({ code: 2, stderr: expect.stringMatching(message) });
});
