/** Runs the scripts of docs/tasks/commands.md as each scheduler would start them, without the schedulers themselves. */
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { root } from "../../support/docs/markdown.ts";
import { findSample } from "../../support/docs/samples.ts";
import { startTcpProxy } from "../../support/network/tcp-proxy.ts";
import { startProcess } from "../../support/processes/start.ts";
import { startRedis } from "../../support/servers/redis.ts";

const PAGE = "docs/tasks/commands.md";
const SCRIPT = findSample("daily.sh");
const JOB = findSample("job.sh");
const CRONTAB = findSample(PAGE, "* * * cd");
const CRON_JOB = findSample("cronjob.yaml");
const SERVICE = findSample("report.service");

/** Returns the rest of the line after `label`. */
function valueAfter(sample: string, label: string): string {
  const value = new RegExp(`${label}(.+)`).exec(sample)?.[1];
  if (value === undefined) throw new Error(`The sample has no "${label}"`);
  return value;
}

interface Scheduler {
  name: string;
  command: string[];
  folder: string;
  path: string;
}

const CRON: Scheduler = {
  name: "cron",
  command: ["/bin/sh", "-c", valueAfter(CRONTAB, " && ")],
  folder: valueAfter(CRONTAB, " cd ").replace(/ .*/, ""),
  path: valueAfter(CRONTAB, "PATH="),
};

const KUBERNETES: Scheduler = {
  name: "Kubernetes",
  command: JSON.parse(valueAfter(CRON_JOB, "command: ")),
  folder: valueAfter(CRON_JOB, "workingDir: "),
  path: valueAfter(CRON_JOB, "value: "),
};

const SYSTEMD: Scheduler = {
  name: "systemd",
  command: valueAfter(SERVICE, "ExecStart=").split(" "),
  folder: valueAfter(SERVICE, "WorkingDirectory="),
  path: valueAfter(SERVICE, "Environment=PATH="),
};

const PRINTS_RAN = 'console.log("ran");';

/** Installs the application in a temporary folder that stands for /srv/app, with its own Redis. */
async function install({ command, folder, path }: Scheduler, files: Record<string, string>) {
  const server = await startRedis();
  onTestFinished(() => server.stop());
  const app = mkdtempSync(join(tmpdir(), "holdfast-scheduler-"));
  onTestFinished(() => rmSync(app, { recursive: true }));

  const bin = join(app, "node_modules/.bin");
  mkdirSync(bin, { recursive: true });
  symlinkSync(process.execPath, join(bin, "node"));
  symlinkSync(join(root, "dist/cli/main.js"), join(bin, "holdfast"));
  for (const [name, text] of Object.entries({ "daily.sh": SCRIPT, "job.sh": JOB, "report.js": PRINTS_RAN, ...files })) {
    writeFileSync(join(app, name), text);
  }

  const relocate = (value: string) => value.replace("/srv/app", app);
  const defaults = { PATH: relocate(path), REDIS_URL: server.url, LOCK_PREFIX: "lock:" };
  const start = (env: object = {}) => startProcess(relocate(folder), command, { ...defaults, ...env });
  async function run(env?: object): Promise<{ code: unknown; output: string }> {
    const machine = start(env);
    return { code: (await machine.ended).code, output: machine.printed() };
  }
  return { app, server, start, run };
}

const RAN = { code: 0, output: "ran\n" };
const SKIPPED = { code: 0, output: "" };

test.each([CRON, KUBERNETES, SYSTEMD])(
  "under $name, one machine runs the job, and a late one skips it",
  async (one) => {
    const { run } = await install(one, {});

    expect([await run(), await run()]).toEqual([RAN, SKIPPED]);
  },
);

test.each([
  { outcome: "fails", job: "process.exitCode = 1;", code: 1, limit: "--max-hold 1h" },
  { outcome: "hangs", job: "setInterval(() => {}, 1000);", code: 114, limit: "--ttl 2s --max-hold 2s" },
])("a job that $outcome exits with $code, and a late machine with 2", async ({ job, code, limit }) => {
  const script = SCRIPT.replace("--max-hold 1h", limit);
  const { run } = await install(CRON, { "daily.sh": script, "job.sh": `${JOB}echo next step`, "report.js": job });

  expect(await run()).toMatchObject({ code });
  expect(await run()).toMatchObject({ code: 2, output: expect.stringContaining("has failed") });
});

test("a manual run waits for a scheduled one, and SIGTERM stops that job and frees its lock", async () => {
  const runsUntilStopped = 'console.log("started"); setInterval(() => {}, 1000);';
  const { app, server, start } = await install(KUBERNETES, { "report.js": runsUntilStopped });
  const scheduled = start();
  await scheduled.prints(/started/);

  const byHand = findSample(PAGE, "npx").replace("npx --no-install ", "").replace("sh job.sh", "echo by hand");
  const variables = { PATH: `${app}/node_modules/.bin:/usr/bin:/bin`, REDIS_URL: server.url, LOCK_PREFIX: "lock:" };
  const manual = startProcess(app, ["/bin/sh", "-c", byHand], variables);
  await manual.prints(/waiting/);

  scheduled.kill("SIGTERM");
  expect(await manual.succeeds()).toContain("by hand");
});

test("a machine that skips the job leaves the output of its pipeline alone", async () => {
  const { app, run } = await install(CRON, { "job.sh": JOB.replace("report.js", "report.js | cat > backup") });

  await run();
  await run();

  expect(readFileSync(join(app, "backup"), "utf8")).toBe("ran\n");
});

test("the script fails without a prefix, and staging's run does not make production skip its own", async () => {
  const { run } = await install(CRON, {});

  const refused = await run({ LOCK_PREFIX: "" });
  expect(refused.code).not.toBe(0);
  expect(refused.output).toContain("LOCK_PREFIX");

  expect([await run({ LOCK_PREFIX: "lock-staging:" }), await run()]).toEqual([RAN, RAN]);
});

test("neither scheduler retries, because the retry of a killed run would skip the job and succeed", () => {
  expect(valueAfter(CRON_JOB, "backoffLimit: ")).toBe("0");
  expect(valueAfter(CRON_JOB, "restartPolicy: ")).toBe("Never");
  expect(SERVICE).not.toContain("Restart=");
});

test("a pod that starts without a network runs the job once Redis is reachable", async () => {
  const { server, start } = await install(KUBERNETES, {});
  const network = await startTcpProxy(server.port);
  onTestFinished(() => network.close());

  await network.refuse();
  const pod = start({ REDIS_URL: network.url });
  await pod.prints(/127\.0\.0\.1/);
  await network.listen();

  expect(await pod.ended).toMatchObject({ code: 0 });
  expect(pod.printed()).toMatch(/^ran$/m);
});
