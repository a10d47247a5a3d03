import type { Socket } from "./platform.ts";

/** The maximum delay before the first reconnect, in milliseconds. It doubles with each attempt, up to 30 s. */
const PAUSE = 250;

/**
 * Forwards a socket's messages, and resolves to a function that unsubscribes. A deployment drops all sockets, so this
 * reconnects and then emits an empty message to signal that messages may have been lost.
 */
export async function subscription(
  onMessage: (message: string) => void,
  open: () => Promise<Socket>,
): Promise<() => void> {
  let ended = false;
  let stop = () => {};

  async function connect(): Promise<void> {
    const socket = await open();
    socket.accept();
    if (ended) return socket.close();
    stop = () => socket.close();
    socket.addEventListener("message", ({ data }) => ended || onMessage(data as string));
    socket.addEventListener("close", () => void reconnect());
  }

  async function reconnect(): Promise<void> {
    for (let pause = PAUSE; !ended; pause = Math.min(2 * pause, 30_000)) {
      await new Promise<void>((resolve) => {
        const timer = setTimeout(resolve, pause * Math.random());
        stop = () => {
          clearTimeout(timer);
          resolve();
        };
      });
      if (ended) return;
      const connected = await connect().then(
        () => true,
        () => false,
      );
      // Notify after a failed attempt too, so that a waiter without a socket polls at the reconnect rate.
      if (!ended) onMessage("");
      if (connected) return;
    }
  }

  await connect();
  return () => {
    ended = true;
    stop();
  };
}
