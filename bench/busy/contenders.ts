// The libraries of the busy server. On PostgreSQL, each has two connections.
import { Client } from "pg";
import { contenders } from "../contenders/all.ts";
import { type Address, runCycle } from "../contenders/contender.ts";
import { REQUEST } from "../contenders/holdfast.ts";
import { UPSTASH_LOCK } from "../contenders/peers.ts";
import { openLocks, openPool, openStore, overVerrou } from "../database/contenders.ts";
import type { Environment } from "../database/environment.ts";

export type Backend = { kind: "PostgreSQL"; url: string } | { kind: "REST"; address: Address };

/** Acquires and releases one lock. */
type Cycle = (name: string) => Promise<unknown>;

const ADVISORY = "session advisory locks";
const VERROU = "verrou";

/** The peers of each backend, with the baseline first. */
export const PEERS: Record<Backend["kind"], string[]> = { PostgreSQL: [VERROU, ADVISORY], REST: [UPSTASH_LOCK] };

/** The connections end with the process. */
const keepOpen = (): void => {};

export async function openContender(name: string, backend: Backend): Promise<Cycle> {
  if (backend.kind === "REST") {
    const client = await contenders("REST", [name])[0]!.open(backend.address);
    return (lock) => runCycle(client, lock);
  }

  const environment = { postgresUrl: backend.url } as Environment;
  if (name === ADVISORY) return openAdvisoryLocks(backend.url);
  if (name === REQUEST) {
    const locks = await openLocks(await openStore(openPool(environment, keepOpen)), keepOpen);
    return (lock) => locks.request(lock, () => {});
  }

  const acquire = await overVerrou(environment, keepOpen);
  return async (lock) => (await acquire(lock))();
}

/** Each session holds many locks at once. That is their best case, and only works because no lock is ever busy. */
async function openAdvisoryLocks(url: string): Promise<Cycle> {
  const sessions = await Promise.all([openSession(url), openSession(url)]);
  let cycles = 0;
  return async (lock) => {
    const call = sessions[cycles++ % sessions.length]!;
    await call("pg_try_advisory_lock", lock);
    await call("pg_advisory_unlock", lock);
  };
}

/** Resolves to a function that calls a PostgreSQL function with a lock's hash, once the earlier calls have ended. */
async function openSession(url: string): Promise<(name: string, lock: string) => Promise<unknown>> {
  const client = new Client(url);
  await client.connect();

  let last: Promise<unknown> = Promise.resolve();
  return (name, lock) => {
    last = last.then(() => client.query({ name, text: `SELECT ${name}(hashtextextended($1, 0))`, values: [lock] }));
    return last;
  };
}
