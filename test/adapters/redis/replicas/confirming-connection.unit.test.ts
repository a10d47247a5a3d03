import { expect, onTestFinished, test, vi } from "vitest";
import { ConfirmingConnection, type DedicatedConnection } from "../../../../adapters/redis/confirming-connection.ts";
import { outcome } from "../../../support/outcome.ts";

const HELLO = { id: 1, mode: "standalone", role: "master" };

/** A connection that stops responding after a request for "stall", and fails its pending commands when it is closed. */
function connection(): DedicatedConnection & { isOpen: boolean } {
  const pending: ((error: Error) => void)[] = [];
  return {
    isOpen: true,
    opened: Promise.resolve(),
    async send([name]) {
      if (name === "stall" || pending.length) return new Promise((_, reject) => pending.push(reject));
      return name === "HELLO" ? HELLO : 1;
    },
    close() {
      this.isOpen = false;
      for (const reject of pending) reject(new Error("the connection was closed"));
    },
  };
}

test("a batch that timed out does not close the next connection, which closes once it is idle", async () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const opened = [connection(), connection()];
  const unused = [...opened];
  const origin = { client: {}, isClosed: () => false, send: async () => "", connect: () => unused.shift()! };
  const confirming = new ConfirmingConnection(origin);
  const calls = ["stall", "next"].map((name) => outcome(confirming.send([name], 1)));
  await vi.advanceTimersByTimeAsync(6000);
  expect(await Promise.all(calls)).toEqual([{ error: expect.any(Error) }, { value: 1 }]);
  expect(opened.map(({ isOpen }) => isOpen)).toEqual([false, true]);
  await vi.advanceTimersByTimeAsync(30_000);
  expect(opened.map(({ isOpen }) => isOpen)).toEqual([false, false]);
});
