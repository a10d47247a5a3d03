// A client selects its database again on each connection, and can end up in database 0, where a held lock looks free.
import { setImmediate as nextImmediate, setTimeout as sleep } from "node:timers/promises";
import { vi } from "vitest";
import type { Locks } from "../../../../src/index.ts";
import { type Outcome, outcome } from "../../../support/outcome.ts";
import { RESPOND_WITH_BUSY } from "../../../support/redis/resp.ts";
import { until } from "../../../support/until.ts";
import { acceptClientInfo } from "../client-info.ts";
import { times } from "../fixture.ts";
import { LOGIN, RECONNECT_DELAY, type SituationName } from "./clients.ts";
import { contend, type Fixture, untilHeld } from "./fixture.ts";

/** Makes Redis refuse something for as long as `reconnect` runs, and until the client has met that refusal. */
type Refusal = (fixture: Fixture, reconnect: () => Promise<unknown>) => Promise<unknown>;

/** Drops the client's connections, and runs `call` at some point before it is connected again. */
type Reconnection = (fixture: Fixture, call: () => void) => Promise<void>;

export const SELECT: RegExp = /\*2\r\n\$6\r\nselect\r\n\$1\r\n\d\r\n/i;
const LOGIN_REQUEST = new RegExp(`\r\n${LOGIN.username}\r\n`);

const refuseNothing: Refusal = (_, reconnect) => reconnect();

const runSlowScript: Refusal = async ({ send, untilTraffic }, reconnect) => {
  const script = outcome(send("EVAL", "while true do end", "0"));
  await until(async () => (await send("PING").catch(String)).includes("BUSY"), "The script did not start");

  await Promise.all([untilTraffic(/-BUSY/), reconnect()]).finally(() => send("SCRIPT", "KILL"));
  await script;
};

/** Has the effect of a slow script that ends right after the SELECT, which a real one rarely does. */
const refuseOneSelect: Refusal = ({ client, proxy, untilTraffic }, reconnect) => {
  proxy.rewriteOnce(SELECT, RESPOND_WITH_BUSY);
  // A Sentinel client can replace that connection before it has a response.
  return Promise.all([untilTraffic(client.hasSentinel ? SELECT : /-BUSY/), reconnect()]);
};

function revokePermissions(rules: string[], response: RegExp): Refusal {
  return async ({ send, untilTraffic }, reconnect) => {
    await send("ACL", "SETUSER", LOGIN.username, ...rules);
    await Promise.all([untilTraffic(response), reconnect()]);
    await send("ACL", "SETUSER", LOGIN.username, "+@all");
  };
}

const revokeSelect: Refusal = async (fixture, reconnect) => {
  await revokePermissions(["-select"], /-NOPERM/)(fixture, reconnect);
  if (fixture.client.keepsDeniedConnection) fixture.proxy.cut();
};

const callBeforeDrop: Reconnection = async ({ proxy }, call) => {
  acceptClientInfo(proxy);
  // From here, the client sees the drop before any write that it has put off until the next immediate.
  await nextImmediate();

  call();
  proxy.reset();
};

const callWhileDown: Reconnection = async ({ proxy }, call) => {
  await proxy.refuse();
  // Not every client reports a failed attempt. One that is late only gets its call at an earlier point.
  // After a stall, a single timer would fire before the client has noticed the drop.
  for (let turn = 0; turn < 3; turn++) await sleep(RECONNECT_DELAY);

  call();
  await proxy.listen();
};

const callDuringHandshake: Reconnection = async ({ proxy, untilTraffic }, call) => {
  proxy.cut();
  proxy.blackhole(true);
  await untilTraffic(LOGIN_REQUEST);

  call();
  await sleep(RECONNECT_DELAY);
  proxy.blackhole(false);
};

/** Neither the calls during a reconnection nor those after it may acquire the lock. */
async function contendDuringReconnections(fixture: Fixture, locks: Locks, refuse: Refusal): Promise<void> {
  for (const reconnect of [callWhileDown, callDuringHandshake, callBeforeDrop]) {
    let calls: Promise<Outcome<unknown>> | undefined;
    function startCalls(): void {
      calls = outcome(times(3, () => contend(locks)));
    }
    await refuse(fixture, () => reconnect(fixture, startCalls));

    const error = (await calls)?.error;
    if (error) throw error;
    await untilHeld(locks);
  }
}

interface Situation {
  title: string;
  /** Whether its tests run in turn, because each keeps a core busy or replaces a global. */
  isSequential?: boolean;
  run(fixture: Fixture): Promise<void>;
}

function withDatabaseOption(refuse: Refusal): Situation["run"] {
  return async (fixture) => contendDuringReconnections(fixture, await fixture.connect(), refuse);
}

/** The first call makes `replicas` look up the database, which would otherwise race with the refusal. */
function afterFirstCall(refuse: Refusal): Situation["run"] {
  return async (fixture) => {
    const locks = await fixture.connect();
    await untilHeld(locks);
    await contendDuringReconnections(fixture, locks, refuse);
  };
}

function withOwnSelect(refuse: Refusal): Situation["run"] {
  return async (fixture) => contendDuringReconnections(fixture, await fixture.connectAndSelect(), refuse);
}

/** In a busy process, a client can be connected again before a timer fires. This makes that certain. */
function withLateTimers(run: Situation["run"]): Situation["run"] {
  return async (fixture) => {
    const onTime = setTimeout;
    const late = (callback: () => void, ms = 0, ...args: []) =>
      onTime(callback, ms > 1 ? ms : 10 * RECONNECT_DELAY, ...args);

    vi.stubGlobal("setTimeout", late);
    await run(fixture).finally(vi.unstubAllGlobals);
  };
}

export const SITUATIONS: Record<SituationName, Situation> = {
  slowScript: {
    title: "a reconnection during a slow script",
    isSequential: true,
    run: withDatabaseOption(runSlowScript),
  },
  busySelect: {
    title: "a slow script that ends within the handshake",
    run: withDatabaseOption(refuseOneSelect),
  },
  quickReconnect: {
    title: "a refused SELECT and a reconnection that is quicker than a timer",
    isSequential: true,
    run: withLateTimers(withDatabaseOption(refuseOneSelect)),
  },
  revokedSelect: {
    title: "a reconnection without +select",
    run: afterFirstCall(revokeSelect),
  },
  revokedOthers: {
    title: "a reconnection without +client and +info",
    // Some clients send neither command, so this waits for a response to the rest of the handshake.
    run: afterFirstCall(revokePermissions(["-client", "-info"], /\+OK/)),
  },
  refusalBeforeAdapter: {
    title: "a refused SELECT before the adapter exists",
    run: async (fixture) => void (await refuseOneSelect(fixture, () => fixture.connect().then(untilHeld))),
  },
  ownSelect: {
    title: "a reconnection after select()",
    run: withOwnSelect(refuseNothing),
  },
  busyOwnSelect: {
    title: "a slow script while the client restores a select()",
    run: withOwnSelect(refuseOneSelect),
  },
};
