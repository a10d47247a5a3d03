import { expect, test } from "vitest";
import { mongodb } from "../../../adapters/mongodb.ts";
import { createLocks, type Locks } from "../../../src/index.ts";
import { failsWith } from "../../support/outcome.ts";

interface Time {
  value: number;
  greaterThan(other: Time): boolean;
}

interface Command {
  aggregate?: string;
  findAndModify?: string;
  readConcern?: { afterClusterTime?: Time };
}

const timeOf = (value: number): Time => ({ value, greaterThan: (other) => value > other.value });
const refusal = (code: number): Error => Object.assign(new Error("refused"), { code });

/** Marked as definitive, so that the call fails without retrying until its timeout. */
const UNCONFIRMED = Object.assign(refusal(64), { definitive: true });

/** A replica set that has no documents, and whose clock and responses the test controls. */
class Server {
  readonly locks: Locks = createLocks(mongodb(this), { commandTimeout: "30s", wait: 0, renew: false });
  /** The time that each successful read asked for. */
  readonly reads: (number | undefined)[] = [];
  time = 100;
  /** The code with which it refuses a time that is ahead of its own. */
  codeIfBehind = 72;
  writeError: Error | undefined;
  #delay: ((respond: () => void) => void) | undefined;

  async command({ aggregate, findAndModify, readConcern }: Command): Promise<object> {
    if (findAndModify && this.writeError) throw this.writeError;
    const response = { operationTime: timeOf(findAndModify ? ++this.time : this.time), value: {} };
    if (aggregate) {
      const after = readConcern?.afterClusterTime?.value;
      if (after && after > this.time) throw refusal(this.codeIfBehind);
      this.reads.push(after);
      return { ...response, cursor: { firstBatch: [{ found: [], now: Date.now() }] } };
    }
    const delay = findAndModify && this.#delay;
    if (delay) await new Promise<void>(delay);
    return response;
  }

  /** Resolves once the next write has been applied, to a function that sends its response. */
  delayNextWrite(): Promise<() => void> {
    return new Promise((resolve) => {
      this.#delay = (respond) => {
        this.#delay = undefined;
        resolve(respond);
      };
    });
  }

  async timeOfNextRead(): Promise<number | undefined> {
    await this.locks.query("other");
    return this.reads.at(-1);
  }
}

/** A server whose time has gone back to 10 since it confirmed a write. */
async function restored(): Promise<Server> {
  const server = new Server();
  await server.locks.acquire("a");
  server.time = 10;
  return server;
}

test("a read asks for the latest write, even if the responses arrive out of order", async () => {
  const server = new Server();
  expect(await server.timeOfNextRead()).toBeUndefined();
  const delayed = server.delayNextWrite();
  const first = server.locks.acquire("a");
  const respond = await delayed;
  await server.locks.acquire("b");
  respond();
  await first;
  expect(await server.timeOfNextRead()).toBe(102);
});

test.each([
  ["refuses", 72],
  ["gives up waiting for", 50],
])("if a server %s the time of the last write, the read follows a new write", async (_, code) => {
  const server = await restored();
  server.codeIfBehind = code;
  expect([await server.timeOfNextRead(), await server.timeOfNextRead()]).toEqual([11, 11]);
});

test("a server that is behind and cannot confirm a write is never read", async () => {
  const server = await restored();
  server.reads.length = 0;
  server.writeError = UNCONFIRMED;
  for (const name of ["a", "b"]) await failsWith("BACKEND", server.locks.query(name));
  expect(server.reads).toEqual([]);
  server.writeError = undefined;
  expect(await server.timeOfNextRead()).toBe(server.time);
});

test("a user who may no longer write can still read from a server that is behind", async () => {
  const server = await restored();
  server.writeError = refusal(13);
  expect(await server.timeOfNextRead()).toBeUndefined();
});

test("an empty write does not stand in for a time that was forgotten after it was sent", async () => {
  const server = await restored();
  const delayed = server.delayNextWrite();
  const slow = server.locks.query("slow");
  const respond = await delayed;
  await server.locks.acquire("b");
  const granted = server.time;

  // A deposed primary, which has the delayed write but not the grant.
  server.time = 11;
  server.writeError = UNCONFIRMED;
  await failsWith("BACKEND", server.locks.query("b"));
  server.reads.length = 0;
  server.time = granted;
  server.writeError = undefined;
  respond();
  await slow;
  expect(server.reads[0]).toBeGreaterThanOrEqual(granted);
});

test("after a standalone server has not confirmed a write, reads of that lock wait for its journal", async () => {
  let isStalled = true;
  async function command({ aggregate, findAndModify }: Command): Promise<object> {
    if (findAndModify && isStalled) throw UNCONFIRMED;
    return aggregate ? { cursor: { firstBatch: [{ found: [], now: Date.now() }] } } : { maxWireVersion: 25 };
  }
  const locks = createLocks(mongodb({ command }), { commandTimeout: "30s", wait: 0 });
  await failsWith("BACKEND", locks.acquire("a"));
  await failsWith("BACKEND", locks.query("a"));
  expect(await locks.query("other")).toMatchObject({ held: false });
  isStalled = false;
  expect(await locks.query("a")).toMatchObject({ held: false });
});
