// What the CLI does the same way on several backends.
import type { Locks } from "holdfast";
import { lastRun } from "holdfast/cron";
import { expect } from "vitest";
import { expectFailure } from "./project.ts";
import { type Finished, fresh, type Running, startProxyTo } from "./support.ts";

/** Starts the CLI on the database at this URL. */
type Start = (url: string, args: string[]) => Running;

export async function expectMutualExclusion(start: Start, url: string, application: Locks): Promise<void> {
  const name = fresh();
  const lease = await application.acquire(name);
  const run = start(url, ["run", name, "--wait", "1m", "--", "sh", "-c", "echo began; read _; exit 7"]);
  await run.says("is already held");
  expect(run.out()).toBe("");
  await lease.release();
  await run.says("began");
  expect(await application.tryAcquire(name)).toBeFalsy();
  run.child.stdin?.end("\n");
  expect(await run.finished).toMatchObject({ code: 7, stdout: "began\n" });
  expect((await application.query(name)).held).toBe(false);
}

/** Uses the other commands on the lock "job", which the owner "me" holds with this token. */
export async function expectLockManaged(cli: (...args: string[]) => Promise<Finished>, token: string): Promise<void> {
  expect(await cli("lock", "job", "--wait", "0")).toMatchObject({ code: 1 });
  expect(await cli("extend", "job", token, "5m")).toMatchObject({ code: 0 });
  expect((await cli("status")).stdout).toMatch(/job +held .*me/);
  expect(await cli("unlock", "job", token)).toMatchObject({ code: 0 });
  expect(await cli("lock", "job", "1m", "--wait", "0")).toMatchObject({ code: 0 });
  expect(JSON.parse((await cli("reset", "--all", "--yes", "--json")).stdout).freed).toEqual(["job"]);
}

/** When the server stops responding, `run` terminates COMMAND, and other commands say that it is unreachable. */
export async function expectOutageHandled(start: Start, url: string): Promise<void> {
  const way = await startProxyTo(url);
  const proxied = url.replace(`:${new URL(url).port}/`, `:${way.port}/`);
  const run = start(proxied, ["run", "job", "--table", "lost", "--ttl", "3s", "--", "sh", "-c", "echo began; read _"]);
  await run.says("began");
  way.blackhole(true);
  expectFailure(await run.finished, 114, "not renewed in time");
  expectFailure(await start(proxied, ["status", "--timeout", "200"]).finished, 3, /is unreachable: .*\(--database\)/);
}

/** A daily expression that was due in this minute, so that no test meets its next due time. */
export function dueToday(timeZone = "UTC", hoursAgo = 0): string {
  const { minute, hour } = Temporal.Now.zonedDateTimeISO(timeZone).subtract({ hours: hoursAgo });
  return `${minute} ${hour} * * *`;
}

/** Three machines start `run --cron` while the server is unreachable. */
export async function expectScheduledRunOnce(start: Start, url: string, application: Locks): Promise<void> {
  const name = fresh();
  const way = await startProxyTo(url);
  const proxied = Object.assign(new URL(url), { port: way.port }).href;
  const args = ["run", name, "--cron", dueToday(), "--timeout", "2s", "--", "echo", "ran"];
  await way.refuse();
  const machines = [1, 2, 3].map(() => start(proxied, args));
  for (const machine of machines) await machine.says("is unreachable");

  await way.listen();

  const endings = await Promise.all(machines.map(({ finished }) => finished));
  expect(endings).toMatchObject([{ code: 0 }, { code: 0 }, { code: 0 }]);
  expect(endings.map(({ stdout }) => stdout).join("")).toBe("ran\n");
  expect(await lastRun(application, name)).toMatchObject({ finishedAt: expect.any(Date) });
}
