import { expect, onTestFinished, test, vi } from "vitest";
import type { ConnectedTransport } from "../../support/redis/clients.ts";

/** The conformance suite also passes if subscribing fails, because waiters then poll. */
export function receivesMessages(
  connect: () => ConnectedTransport | Promise<ConnectedTransport>,
  publish: (channel: string, message: string) => Promise<unknown>,
): void {
  test("receives notifications", async () => {
    const { transport, close } = await connect();
    onTestFinished(async () => void (await close()));
    const [channel, onMessage] = [crypto.randomUUID(), vi.fn()];
    const unsubscribe = await transport.wakeups?.listen(channel, onMessage);
    onTestFinished(() => unsubscribe?.());
    await publish(channel, "released");
    await expect.poll(() => onMessage.mock.calls).toContainEqual(["released"]);
  });
}
