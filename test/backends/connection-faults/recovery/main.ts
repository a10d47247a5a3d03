// Measures how soon a lock works again after an outage, for each client with the manual's settings. It needs the
// packages and servers of `npm run test:long`, and takes about two minutes for each of the setups in setups.ts:
//   node test/backends/connection-faults/recovery/main.ts redis
import { monitorEventLoopDelay } from "node:perf_hooks";
import { setTimeout as sleep } from "node:timers/promises";
import { createLocks, type Locks } from "../../../../src/index.ts";
import { startTcpProxy, type TcpProxy } from "../../../support/network/tcp-proxy.ts";
import { type Connect, type ProxyFor, SETUPS } from "./setups.ts";

const OUTAGE_SECONDS = [8, 18];
/** Each trial lengthens the outage by this many milliseconds, so that it ends at another point of a client's delay. */
const EXTENSIONS = [0, 450, 900, 1350];

/** Clients that go through the same outages. */
interface Group {
  proxies: TcpProxy[];
  clients: { name: string; locks: Locks }[];
}

/** The longest time from the end of an outage to an acquisition, in seconds, by client and column. */
const table: Record<string, Record<string, number>> = {};

function record(client: string, column: string, ms: number): void {
  table[client] ??= {};
  table[client][column] = Math.max(table[client][column] ?? 0, Math.round(ms / 100) / 10);
}

const timeOfAcquisition = (locks: Locks): Promise<number> =>
  locks.request(crypto.randomUUID(), { wait: "1m" }, () => performance.now());

async function connectAll(stack: AsyncDisposableStack, connect: Connect): Promise<Group> {
  const proxies = new Map<number, TcpProxy>();
  const proxyFor: ProxyFor = async (port) => {
    const proxy = proxies.get(port) ?? stack.adopt(await startTcpProxy(port), ({ close }) => close());
    proxies.set(port, proxy);
    return { host: "127.0.0.1", port: proxy.port };
  };

  const clients: Group["clients"] = [];
  for (const [name, { transport, close }] of Object.entries(await connect(proxyFor))) {
    const locks = createLocks(transport);
    stack.defer(() => locks.close({ grace: 0 }).finally(close));
    await timeOfAcquisition(locks);
    clients.push({ name, locks });
    table[name] = {};
  }
  return { proxies: [...proxies.values()], clients };
}

async function measure({ proxies, clients }: Group, seconds: number, extension: number): Promise<void> {
  await Promise.all(proxies.map((proxy) => proxy.refuse()));
  const returned = sleep(seconds * 1000 + extension)
    .then(() => Promise.all(proxies.map((proxy) => proxy.listen())))
    .then(() => performance.now());

  await Promise.all(
    clients.map(async ({ name, locks }) => {
      const call = () => timeOfAcquisition(locks).catch(() => Infinity);
      const waitingCall = call();
      const returnedAt = await returned;
      record(name, `${seconds} s, new call`, (await call()) - returnedAt);
      record(name, `${seconds} s, waiting call`, (await waitingCall) - returnedAt);
    }),
  );
}

const start = SETUPS[process.argv[2] ?? ""];
if (!start) throw new Error(`Name a setup: ${Object.keys(SETUPS).join(", ")}`);

await using stack = new AsyncDisposableStack();
const connect = await start(stack);

const groups = new Map<number, Group>();
for (const seconds of OUTAGE_SECONDS) groups.set(seconds, await connectAll(stack, connect));

const stalls = monitorEventLoopDelay();
stalls.enable();
for (const extension of EXTENSIONS) {
  await Promise.all([...groups].map(([seconds, group]) => measure(group, seconds, extension)));
}

console.table(table);
console.log(`A busy process inflates these times. Its longest stall was ${Math.round(stalls.max / 1e6)} ms.`);
