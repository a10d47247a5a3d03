// Aborting a command closes its connection. connections.test.ts has the real driver.
import { aroundEach, expect, onTestFinished, test, vi } from "vitest";
import { Client, TIMEOUT } from "../../../adapters/mongodb/client.ts";
import { outcome } from "../../support/outcome.ts";
import { withOwnFakeTimers } from "../../support/own-timers.ts";

const SOCKET_TIMEOUT = 4000;
/** Every time limit takes a tick longer. */
const SLACK = 10;

aroundEach((runTest) => withOwnFakeTimers(runTest));

interface SentCommand {
  signal: AbortSignal;
  fail(error: Error): void;
}

interface SilentServer {
  commands: SentCommand[];
  /** Sends a command through a new adapter on the same driver client. */
  send(): void;
  /** For each command, whether it was aborted. */
  aborts(): boolean[];
}

/** Its client ignores the signal, so a command only settles if the test fails it. */
function createSilentServer(socketTimeoutMS: number | undefined): SilentServer {
  const commands: SentCommand[] = [];
  const client = { options: { socketTimeoutMS } };
  const command = (_: object, { signal }: { signal: AbortSignal }) =>
    new Promise((_, fail) => commands.push({ signal, fail }));

  return {
    commands,
    send() {
      const db = { client, command };
      void outcome(new Client(db).send({ ping: 1 }));
    },
    aborts: () => commands.map(({ signal }) => signal.aborted),
  };
}

test("late commands are aborted one per socket timeout, oldest first", async () => {
  const { send, aborts } = createSilentServer(SOCKET_TIMEOUT);
  send();
  send();

  await vi.advanceTimersByTimeAsync(TIMEOUT + SOCKET_TIMEOUT - SLACK);
  expect(aborts()).toEqual([false, false]);

  await vi.advanceTimersByTimeAsync(SOCKET_TIMEOUT);
  expect(aborts()).toEqual([true, false]);

  await vi.advanceTimersByTimeAsync(2 * SLACK);
  expect(aborts()).toEqual([true, true]);
});

test("a late command that settles makes way for the next", async () => {
  const { commands, send, aborts } = createSilentServer(SOCKET_TIMEOUT);
  send();
  send();
  await vi.advanceTimersByTimeAsync(TIMEOUT + SLACK);

  commands[0]?.fail(new Error("connection 1 timed out"));
  await vi.advanceTimersByTimeAsync(SOCKET_TIMEOUT + SLACK);

  expect(aborts()).toEqual([false, true]);
  expect(vi.getTimerCount()).toBe(0);
});

test.each([undefined, 0, 2 ** 31])("a socketTimeoutMS of %s aborts nothing within a day", async (socketTimeoutMS) => {
  const { send, aborts } = createSilentServer(socketTimeoutMS);
  send();

  await vi.advanceTimersByTimeAsync(86_400_000);

  expect(aborts()).toEqual([false]);
});

test("a polyfill's signal, on which the driver would fail, is not passed on", () => {
  const { commands, send } = createSilentServer(SOCKET_TIMEOUT);
  vi.stubGlobal(
    "AbortController",
    class {
      signal = new EventTarget();
    },
  );
  onTestFinished(() => void vi.unstubAllGlobals());

  send();

  expect(commands).toMatchObject([{ signal: undefined }]);
});

test("an application's wrapper of a database gets no signal, which it may be unable to forward", async () => {
  const command = vi.fn(async (_command: object, _options?: object) => ({}));

  await new Client({ command }).send({ ping: 1 });

  expect(command.mock.lastCall?.[1]).not.toHaveProperty("signal");
});
