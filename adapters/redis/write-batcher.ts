/** Exposes the client's socket, if it currently has one. */
export interface HasSocket {
  stream?: { cork(): void; uncork(): void; errored?: unknown };
}

/**
 * Sends the first command of a tick immediately and batches the rest into one write, because the socket write is the
 * most expensive part of a command. Call the returned function before each command.
 */
export function createWriteBatcher(client: HasSocket): () => void {
  let commandsInTick = 0;
  let corkedSocket: HasSocket["stream"];
  const flush = () => {
    commandsInTick = 0;
    corkedSocket?.uncork();
    corkedSocket = undefined;
  };
  return () => {
    commandsInTick++;
    // Avoid `queueMicrotask`, because fake timers replace it and the socket would stay corked.
    if (commandsInTick === 1) void Promise.resolve().then(flush);
    if (commandsInTick === 2) {
      corkedSocket = client.stream;
      corkedSocket?.cork();
    }
  };
}
