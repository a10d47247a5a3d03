import { once } from "node:events";
import { connect, type Socket } from "node:net";
import { createInterface } from "node:readline";

export interface Requests {
  /** The commands that clients sent. */
  sent: number;
  /** The commands that servers executed, including those called by scripts. */
  executed: number;
}

/** Commands that are not part of a workload. */
const OTHER = /^(ping|info|monitor|select|client|hello)$/i;

/**
 * Counts a workload's commands on the servers with `MONITOR`, so nothing else may use them in the meantime. It uses raw
 * sockets, because the monitor of ioredis 6 fails if the server is busy when it starts.
 */
export async function countRequests(ports: readonly number[], work: () => Promise<void>): Promise<Requests> {
  const monitors = await Promise.all(ports.map(monitor));
  try {
    await work();
    await Promise.all(monitors.map(({ settle }) => settle()));
    const sum = (what: keyof Requests) => monitors.reduce((total, { count }) => total + count[what], 0);
    return { sent: sum("sent"), executed: sum("executed") };
  } finally {
    for (const { close } of monitors) close();
  }
}

async function open(port: number): Promise<Socket> {
  const socket = connect(port, "127.0.0.1");
  await once(socket, "connect");
  return socket.on("error", () => {});
}

async function monitor(port: number): Promise<{ count: Requests; settle(): Promise<void>; close(): void }> {
  const [monitorSocket, markerSocket] = [await open(port), await open(port)];
  const count: Requests = { sent: 0, executed: 0 };
  const lines = createInterface(monitorSocket);
  let settled = () => {};
  monitorSocket.write("MONITOR\r\n");
  await once(lines, "line");
  lines.on("line", (line) => {
    const [, source, command = ""] = /^\+[\d.]+ \[\d+ (\S+)\] "([^"]*)"/.exec(line) ?? [];
    if (command === "echo") settled();
    else if (!OTHER.test(command)) {
      count.executed++;
      if (source !== "lua") count.sent++;
    }
  });
  return {
    count,
    // Once the monitor sees this marker, it has seen every earlier command.
    settle: () =>
      new Promise((resolve) => {
        settled = resolve;
        markerSocket.write("echo .\r\n");
      }),
    close() {
      for (const socket of [monitorSocket, markerSocket]) socket.destroy();
    },
  };
}
