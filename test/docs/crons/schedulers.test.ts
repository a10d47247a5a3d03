/** Runs the commands of the CronJob and the systemd service in docs/tasks/commands.md, without Kubernetes or systemd. */
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { root } from "../../support/docs/markdown.ts";
import { findSample } from "../../support/docs/samples.ts";
import { startTcpProxy } from "../../support/network/tcp-proxy.ts";
import { startProcess } from "../../support/processes/start.ts";
import { startRedis } from "../../support/servers/redis.ts";

const PAGE = "docs/tasks/commands.md";
const SCRIPT = findSample(PAGE, "holdfast run cron:daily");
const CRON_JOB = findSample(PAGE, "kind: CronJob");
const SERVICE = findSample(PAGE, "[Service]");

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

/** Installs the application in a temporary folder that stands for /srv/app, and returns a function that starts it. */
function install({ command, folder, path }: Scheduler, { script, job }: { script: string; job: string }) {
  const app = mkdtempSync(join(tmpdir(), "holdfast-scheduler-"));
  onTestFinished(() => rmSync(app, { recursive: true }));

  const bin = join(app, "node_modules/.bin");
  mkdirSync(bin, { recursive: true });
  symlinkSync(process.execPath, join(bin, "node"));
  symlinkSync(join(root, "dist/cli/main.js"), join(bin, "holdfast"));
  writeFileSync(join(app, "daily.sh"), script);
  writeFileSync(join(app, "report.js"), job);

  const relocate = (value: string) => value.replace("/srv/app", app);
  return (url: string) => startProcess(relocate(folder), command, { PATH: relocate(path), REDIS_URL: url });
}

test.each([KUBERNETES, SYSTEMD])(
  "the command for $name fails with its job, and a late start skips it",
  async (scheduler) => {
    const server = await startRedis();
    onTestFinished(() => server.stop());
    const startJob = install(scheduler, { script: SCRIPT, job: 'console.log("ran"); process.exitCode = 1;' });

    const first = startJob(server.url);
    expect(await first.ended).toMatchObject({ code: 1 });
    expect(first.printed()).toBe("ran\n");

    const late = startJob(server.url);
    expect(await late.ended).toMatchObject({ code: 0 });
    expect(late.printed()).toBe("");
  },
);

test("neither scheduler retries, because the retry would skip the job and succeed", () => {
  expect(valueAfter(CRON_JOB, "backoffLimit: ")).toBe("0");
  expect(valueAfter(CRON_JOB, "restartPolicy: ")).toBe("Never");
  expect(SERVICE).not.toContain("Restart=");
});

test("neither scheduler catches up on a run after --min-hold has ended", () => {
  const minHoldSeconds = Number(/--min-hold (\d+)h/.exec(SCRIPT)?.[1]) * 3600;
  const jobDelaySeconds = Number(valueAfter(CRON_JOB, "startingDeadlineSeconds: "));
  const podDelaySeconds = Number(valueAfter(CRON_JOB, "activeDeadlineSeconds: "));

  expect(jobDelaySeconds + podDelaySeconds).toBeLessThan(minHoldSeconds);
  expect(findSample(PAGE, "[Timer]")).not.toContain("Persistent=");
});

test("a pod that waits for the network runs the job once Redis is reachable", async () => {
  const server = await startRedis();
  onTestFinished(() => server.stop());
  const network = await startTcpProxy(server.port);
  onTestFinished(() => network.close());

  const script = `${findSample(PAGE, "holdfast status")}\n${SCRIPT}`;
  const startJob = install(KUBERNETES, { script, job: 'console.log("ran");' });

  await network.refuse();
  const pod = startJob(network.url);
  await pod.prints(/127\.0\.0\.1/);
  await network.listen();

  expect(await pod.ended).toMatchObject({ code: 0 });
  expect(pod.printed()).toMatch(/^ran$/m);
});
