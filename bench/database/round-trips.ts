import { startTcpProxy } from "../../test/support/network/tcp-proxy.ts";
import { median } from "../support/statistics.ts";
import type { OpenContender } from "./contenders.ts";
import { cleanup, type Environment, portsOf, withPorts } from "./environment.ts";

const CYCLES = 5;

/** Counts the round trips of an uncontended cycle, through proxies that would distort its time. */
export async function roundTripsOf(open: OpenContender, environment: Environment, name: string): Promise<number> {
  const { defer, close } = cleanup();
  let trips = 0;
  let last = "replies";
  try {
    const ports: number[] = [];
    for (const port of portsOf(environment)) {
      const proxy = await startTcpProxy(port, undefined, (_, direction) => {
        if (direction === "requests" && last === "replies") trips++;
        last = direction;
      });
      defer(() => proxy.close());
      ports.push(proxy.port);
    }
    const acquire = await open({ ...environment, ...withPorts(environment, ports) }, defer);
    const counts: number[] = [];
    while (counts.length < CYCLES) {
      trips = 0;
      await (await acquire(name))();
      counts.push(trips);
    }
    // The median leaves out the first cycle, which also connects.
    return median(counts);
  } finally {
    await close();
  }
}
