import { randomBytes } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { createLocks, isLockError } from "holdfast";
import { adviceFor, RUNNING } from "../connect/advice.ts";
import type { RedisConnection } from "../connect/connection.ts";
import { errorText } from "../session.ts";
import { BY_NAME, NEEDS_KEYS, PARTIAL, tryScript } from "../shards.ts";
import { type FailFast, failFast } from "./fail-fast.ts";
import type { Finding, Info } from "./findings.ts";
import * as judge from "./findings.ts";

/** The findings for one server. */
export interface Examination {
  reachable: boolean;
  /** The server's `run_id`, if INFO reports it. */
  runId?: string | undefined;
  findings: Finding[];
}

const TRIPS = 5;
const DAY = 86_400_000;
/** The consequence when pub/sub does not work. */
const POLLING = "pub/sub is unavailable, so waiters fall back to polling";
/** The minimum TTL of the test locks, in milliseconds. */
const TRIAL_TTL = 10_000;

/** The connection and options that all checks share. */
interface Work extends FailFast {
  prefix: string;
  /** The TTL that the application uses, in milliseconds. */
  ttl: number;
  /** The timeout for each command, in milliseconds. */
  timeout: number;
  info: Info;
  wakeups: RedisConnection["wakeups"];
}

/**
 * Checks one server by reading its settings and acquiring a test lock. The checks stop at the first command that gets
 * no response.
 */
export async function examine(
  connection: RedisConnection,
  given: Pick<Work, "prefix" | "ttl" | "timeout">,
): Promise<Examination> {
  const findings: Finding[] = [];
  const unreachable = (found: string, advice: string): Examination => {
    const finding = { check: "reachable", status: "fail", found, advice } as const;
    return { reachable: false, findings: [...findings, finding] };
  };
  try {
    await connection.ready();
  } catch (error) {
    const found = errorText(error as Error);
    return unreachable(found, adviceFor(found, connection.server));
  }
  const work: Work = { ...failFast(connection), ...given, wakeups: connection.wakeups, info: new Map() };
  for (const check of [time, scripts, trial, settings]) {
    const found = await check(work);
    const outage = work.outage();
    if (outage) return unreachable(`the server stopped responding during the checks: ${outage}`, RUNNING);
    findings.push(...found);
  }
  return { reachable: true, runId: work.info.get("run_id"), findings };
}

/** Measures the round-trip time, and estimates clock skew from the fastest round trip. */
async function time({ command, ttl }: Work): Promise<Finding[]> {
  const trips: number[] = [];
  let best = { trip: Infinity, ahead: 0 };
  try {
    for (let turn = 0; turn < TRIPS; turn++) {
      const began = performance.now();
      const reply = await command("TIME");
      const trip = performance.now() - began;
      trips.push(trip);
      const [seconds, micros] = (reply as unknown[]).map(Number);
      const ahead = (seconds as number) * 1000 + (micros as number) / 1000 - (Date.now() - trip / 2);
      if (trip < best.trip) best = { trip, ahead };
    }
    return [judge.roundTrip(trips, ttl), judge.clock(best.ahead, best.trip)];
  } catch (error) {
    return [refused("round trip", error)];
  }
}

async function scripts({ command, prefix, outage }: Work): Promise<Finding[]> {
  try {
    const { reply, needsKeys } = await tryScript({ command, isServerError: () => !outage() }, prefix);
    if (Number(reply) !== 1) throw new Error(`unexpected response: ${reply}`);
    const runs: Finding = { check: "EVAL", status: "ok", found: "Lua scripts are supported" };
    if (!needsKeys) return [runs];
    return [runs, { check: "list", status: "warn", found: `the server ${NEEDS_KEYS}: ${PARTIAL}`, advice: BY_NAME }];
  } catch (error) {
    return [refused("EVAL", error)];
  }
}

/** The options for test locks, which expire quickly and distinguish an error response from no response. */
function trialOptions({ prefix, timeout }: Work) {
  // The TTL allows for three commands, the most that run between two extensions.
  const ttl = `${Math.min(Math.max(TRIAL_TTL, 3 * timeout), DAY)}ms`;
  // The connection's own timeout must fire first, because it distinguishes no response from an error response.
  const commandTimeout = `${Math.min(timeout + 1000, DAY)}ms`;
  return { prefix, ttl, maxHold: ttl, wait: 0, commandTimeout };
}

/** Calls `use` with a unique lock name, and deletes its keys afterwards. */
async function withName<T>(
  { prefix, command, outage, sendAnyway }: Work,
  use: (name: string) => Promise<T>,
): Promise<T> {
  const name = `holdfast-doctor-${randomBytes(8).toString("hex")}`;
  try {
    return await use(name);
  } finally {
    const cleanup = ["DEL", prefix + name, `fence.7t5:${prefix}${name}`] as const;
    if (outage()) sendAnyway(...cleanup);
    else await command(...cleanup).catch(() => {});
  }
}

/** Acquires, extends, queries and releases a lock, which reveals any missing permission. */
async function trial(work: Work): Promise<Finding[]> {
  const locks = createLocks(work.transport, trialOptions(work));
  return withName(work, async (name) => {
    try {
      for await (const _ of locks.list()) break;
      const lease = await locks.acquire(name);
      await lease.extend();
      const { held } = await locks.query(name);
      const freed = await lease.release();
      if (!held || !freed)
        throw new Error("the test lock disappeared right after it was acquired; is another process deleting keys?");
      const found = "acquired, extended, queried and released a test lock";
      return [{ check: "locks", status: "ok", found }, ...(await waitQueue(work))];
    } catch (error) {
      if (!isLockError(error, "BACKEND")) return [refused("locks", error)];
      const [found, advice] = causeAndAdvice(error);
      return [{ check: "locks", status: "fail", found, advice }];
    } finally {
      await locks.close();
    }
  });
}

/** Joins the wait queue of a lock that doctor holds. Locks still work without the permissions for this. */
async function waitQueue(work: Work): Promise<Finding[]> {
  const locks = createLocks(work.transport, { ...trialOptions(work), fair: true, maxAttempts: 1 });
  return withName(work, async (name) => {
    try {
      const lease = await locks.acquire(name);
      const second = await locks.acquire(name, { wait: "1m" }).catch((error) => error);
      await lease.release();
      if (isLockError(second, "BACKEND")) throw second;
      return [{ check: "line", status: "ok", found: "waiters can join the wait queue" }, ...(await pubSub(work))];
    } catch (error) {
      const [found, advice] = causeAndAdvice(error as Error);
      return [
        {
          check: "line",
          status: "note",
          found: `the wait queue is unavailable, so waiters poll and "fair: true" fails: ${found}`,
          advice,
        },
      ];
    } finally {
      await locks.close();
    }
  });
}

/** Subscribes the way a waiter does, and publishes the way a release does. */
async function pubSub({ command, wakeups, timeout }: Work): Promise<Finding[]> {
  const check = "messages";
  const channel = `holdfast:doctor:${randomBytes(8).toString("hex")}`;
  const arrival = new AbortController();
  let stop = () => {};
  try {
    stop = await wakeups.listen(channel, () => arrival.abort());
    await command("PUBLISH", channel, "");
    await sleep(timeout, undefined, { signal: arrival.signal }).catch(() => {});
    if (arrival.signal.aborted) return [{ check, status: "ok", found: "waiters are notified through pub/sub" }];
    const found = `a published message did not arrive within ${timeout} ms: ${POLLING}`;
    const advice =
      "Check for a proxy that does not forward pub/sub messages, or a URL that is load-balanced across servers";
    return [{ check, status: "note", found, advice }];
  } catch (error) {
    const why = errorText(error as Error);
    // An adapter's subscription error has a hint, and its message already states the consequence.
    const { hint } = error as { hint?: string };
    const found = hint ? why : `${why}: ${POLLING}`;
    const permissions = "Grant this user +publish +subscribe +unsubscribe &holdfast:*";
    const advice = hint ?? (/NOPERM/.test(why) ? permissions : "See the Redis error above");
    return [{ check, status: "note", found, advice }];
  } finally {
    stop();
  }
}

/**
 * Splits a library error into its cause and the advice that follows. Relies on sentence boundaries, not on specific
 * wording.
 */
function causeAndAdvice({ message, cause }: Error): [found: string, advice: string] {
  const reason = cause instanceof Error ? message.indexOf(cause.message) : 0;
  const [found = "", ...advice] = message.slice(Math.max(reason, 0)).split(/\. (?=[A-Z])/);
  return [found, advice.join(". ").replace(/\.$/, "")];
}

async function settings(work: Work): Promise<Finding[]> {
  const { command, ttl } = work;
  try {
    const info = judge.parseInfo(await command("INFO"));
    work.info = info;
    const config = await configuration(work);
    const basics = [judge.version(info), judge.eviction(info), judge.memory(info), judge.persistence(info, config)];
    const rest = [judge.replication(info), judge.cluster(info), judge.age(info, ttl)];
    return [...basics, ...rest].filter((finding) => finding !== undefined);
  } catch (error) {
    const found = `INFO failed: ${errorText(error as Error)}`;
    const advice =
      "Allow this user to run INFO, or check the version, eviction policy, persistence and replicas manually";
    return [{ check: "settings", status: "note", found, advice }];
  }
}

async function configuration({ command }: Work): Promise<Info> {
  const settings = new Map<string, string>();
  for (const name of ["appendfsync", "save"]) {
    const reply = await command("CONFIG", "GET", name).catch(() => []);
    if (Array.isArray(reply) && reply.length === 2) settings.set(name, String(reply[1]));
  }
  return settings;
}

function refused(check: string, error: unknown): Finding {
  const found = errorText(error as Error);
  const advice = /NOPERM/.test(found)
    ? "Allow this user to run eval evalsha set get del pttl pexpire time scan @sortedset on keys under the prefix and on fence.7t5:* queue.b0v5:* shared.nla:* and result.qdb:*"
    : "See the Redis error above";
  return { check, status: "fail", found, advice };
}
