import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";

/** Matches before each command. No argument in this benchmark contains a line that looks like one. */
const COMMAND_START = /(?=\*\d+\r\n\$)/;

export interface Throttle {
  port: number;
  /** How many commands have arrived. */
  readonly commands: number;
  /** Delays every later command, as if the server stalled for this many milliseconds. */
  pause(ms: number): void;
  close(): void;
}

/** Starts a proxy that forwards commands in order and at a fixed rate, like a Redis that is short of CPU. */
export async function startThrottle(redisPort: number, commandsPerSecond: number): Promise<Throttle> {
  const sockets: Socket[] = [];
  const queue: { command: string; redis: Socket; dueAt: number }[] = [];
  let freeAt = 0;
  let commands = 0;

  function occupy(ms: number): void {
    freeAt = Math.max(freeAt, performance.now()) + ms;
  }

  function forwardDue(): void {
    while (queue[0] && queue[0].dueAt <= performance.now()) {
      queue[0].redis.write(queue[0].command, "latin1");
      queue.shift();
    }
  }

  const server = createServer({ noDelay: true }, (client) => {
    const redis = connect({ port: redisPort, host: "127.0.0.1", noDelay: true });
    for (const socket of [client, redis]) sockets.push(socket.on("error", () => {}));

    redis.pipe(client);
    client.on("data", (bytes) => {
      for (const command of bytes.toString("latin1").split(COMMAND_START)) {
        commands++;
        occupy(1000 / commandsPerSecond);
        queue.push({ command, redis, dueAt: freeAt });
      }
    });
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const timer = setInterval(forwardDue, 5);

  return {
    port: (server.address() as AddressInfo).port,
    get commands() {
      return commands;
    },
    pause: occupy,
    close() {
      clearInterval(timer);
      for (const socket of sockets) socket.destroy();
      server.close();
    },
  };
}
