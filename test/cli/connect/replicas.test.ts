import { expect, onTestFinished, test } from "vitest";
import { sendOnce } from "../../support/redis/resp.ts";
import { startReplica, startReplicatedPair, untilReplicating } from "../../support/servers/redis-replica.ts";
import { HERE, holdfast, ownRedis, runInSharedProcess, startsProcesses } from "../support.ts";

startsProcesses();

test("--replicas grants only confirmed locks, and with all, also after a failover", async () => {
  const { primary, replica, link, failOver, stop } = await startReplicatedPair();
  onTestFinished(stop);
  const lock = (name: string, url: string, replicas: string, wait = "0") =>
    runInSharedProcess(["lock", name, "5m", "--wait", wait, "--redis", url, "--replicas", replicas]);
  const unconfirmed = { code: 3, stderr: expect.stringContaining("only 0 of 1 required replicas") };
  expect(await lock("confirmed", primary.url, "all", "1m")).toMatchObject({ code: 0 });
  link.blackhole(true);
  expect(await lock("x", primary.url, "all")).toMatchObject(unconfirmed);
  await failOver();
  expect(await sendOnce(replica.url, "EXISTS", "lock:confirmed")).toBe("1");
  expect(await lock("y", replica.url, "1")).toMatchObject(unconfirmed);
  const ran = await holdfast(["run", "z", "--redis", replica.url, "--replicas", "all", "--", "echo", "ran"]);
  expect(ran).toMatchObject({ code: 0, stdout: "ran\n" });
});

/** The exit code of `doctor`, and its finding about the replicas. */
async function diagnose(
  { url }: { url: string },
  ...flags: string[]
): Promise<{ code: number | null; found: string; advice?: string }> {
  const { code, stdout } = await runInSharedProcess(["doctor", "--json", "--redis", url, ...flags]);
  return {
    code,
    ...JSON.parse(stdout).servers[0].findings.find(({ check }: { check: string }) => check === "replicas"),
  };
}

/** A primary that has counted its replica. */
async function countedPair() {
  const pair = await startReplicatedPair();
  onTestFinished(pair.stop);
  expect(await runInSharedProcess(["lock", "x", "5m", "--redis", pair.primary.url, "--replicas", "all"])).toMatchObject(
    { code: 0 },
  );
  return pair;
}

const untilInfo = ({ url }: { url: string }, line: RegExp) =>
  expect.poll(() => sendOnce(url, "INFO", "replication"), { message: `INFO did not show ${line}` }).toMatch(line);
const failure = (found: RegExp, advice: RegExp) => ({
  code: 1,
  found: expect.stringMatching(found),
  advice: expect.stringMatching(advice),
});

test("doctor fails while a counted replica is missing or loading, and only advises DEL if it is missing", async () => {
  const { primary, replica } = await countedPair();
  expect(await diagnose(primary)).toMatchObject({ code: 0 });
  await replica.stop();
  await untilInfo(primary, /connected_slaves:0/);
  expect(await diagnose(primary)).toMatchObject(failure(/is 1 but .* replicas is 0/, /run DEL holdfast\.replicas/));

  await sendOnce(primary.url, "CONFIG", "SET", "repl-diskless-sync", "yes");
  await sendOnce(primary.url, "CONFIG", "SET", "repl-diskless-sync-delay", "600");
  onTestFinished((await startReplica(primary)).stop);
  await untilInfo(primary, /connected_slaves:1/);
  expect(await diagnose(primary)).toMatchObject(failure(/has not loaded its data/, /^(?!.*DEL)/));
  await sendOnce(primary.url, "CONFIG", "SET", "repl-diskless-sync-delay", "0");
  await untilReplicating(primary);
  expect(await diagnose(primary)).toMatchObject({ code: 0 });
});

test("doctor reports a missing replica if it is given a number", async () => {
  const { primary, replica, stop } = await startReplicatedPair();
  onTestFinished(stop);
  expect(await diagnose(primary, "--replicas", "2")).toMatchObject(failure(/replicas is 1/, /^Restore\D*$/));

  await replica.stop();
  await untilInfo(primary, /connected_slaves:0/);
  expect(await diagnose(primary, "--replicas", "1")).toMatchObject(failure(/replicas is 0/, /^Restore\D*$/));
});

test("doctor names a replica whose machine has vanished, and advises closing its connection first", async () => {
  const { primary, replica, link } = await countedPair();
  link.forget();
  await untilInfo(primary, /lag=([5-9]|\d\d)/);
  const silent = new RegExp(`:${replica.port} stopped responding`);
  expect(await diagnose(primary)).toMatchObject(failure(silent, /CLIENT KILL TYPE replica.* DEL holdfast\.replicas/));
});

test("doctor says to wait while a rebooted replica is listed twice", async () => {
  const { primary, replica, link } = await countedPair();
  link.forget();
  link.blackhole(true);
  await replica.kill("SIGKILL");
  await untilInfo(primary, /lag=([5-9]|\d\d)/);
  await ownRedis("--replicaof", primary.host, `${primary.port}`, "--replica-announce-port", `${replica.port}`);
  await untilInfo(primary, /slave1:\S*state=online/);

  expect(await diagnose(primary)).toMatchObject(failure(/after a reboot/, /^Wait until repl-timeout(?!.*DEL)/));
});

test('doctor warns about replicas that share an address, but only if "all" is in use', async () => {
  const { primary, replica, stop } = await startReplicatedPair();
  onTestFinished(stop);
  async function addresses(...flags: string[]): Promise<unknown> {
    const { stdout } = await runInSharedProcess(["doctor", "--json", "--redis", primary.url, ...flags]);
    return JSON.parse(stdout).servers[0].findings.find(({ check }: { check: string }) => check === "addresses");
  }

  await ownRedis("--replicaof", primary.host, `${primary.port}`, "--replica-announce-port", `${replica.port}`);
  await untilReplicating(primary, 2);
  expect(await addresses()).toBeUndefined();

  const warning = { status: "warn", advice: expect.stringContaining("replica-announce-ip") };
  expect(await addresses("--replicas", "all")).toMatchObject(warning);
  // That run has stored a count.
  expect(await addresses()).toMatchObject(warning);
});

test("doctor fails on a count that was copied from another server, but not on one from before a promotion", async () => {
  const { primary, replica, failOver } = await countedPair();
  const copy = await ownRedis();
  await sendOnce(copy.url, "SET", "holdfast.replicas", await sendOnce(primary.url, "GET", "holdfast.replicas"));
  expect(await diagnose(copy)).toMatchObject(failure(/replicas is 0/, /copied from another server, so run DEL/));
  await failOver();
  expect(await sendOnce(replica.url, "GET", "holdfast.replicas")).toMatch(/^1 /);
  expect(await diagnose(replica)).toMatchObject({ code: 0 });
});

test.each([
  ["another word", ["--replicas", "some", ...HERE], "expected your number of replicas"],
  ["a REST URL", ["--replicas", "all", "--redis", "http://:token@127.0.0.1:1"], "does not work with"],
  ["a database", ["--replicas", "1", "--database", "postgres://127.0.0.1:1/shop"], "does not work with"],
])("--replicas with %s is a usage error", async (_, flags, text) => {
  expect(await runInSharedProcess(["lock", "x", ...flags])).toMatchObject({
    code: 2,
    stderr: expect.stringContaining(text),
  });
});
