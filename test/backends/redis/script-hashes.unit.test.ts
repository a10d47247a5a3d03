import { expect, onTestFinished, test, vi } from "vitest";
import { command } from "../../../adapters/command.ts";

test("a script is only hashed when it is used again, so a process's first lock does not load WebCrypto", async () => {
  const digest = vi.spyOn(crypto.subtle, "digest");
  onTestFinished(() => digest.mockRestore());
  const transport = command(async ([name]) => name);
  const commandForScript = () => transport.eval("return 1", [], []);

  expect(await commandForScript()).toBe("EVAL");
  expect(digest).not.toHaveBeenCalled();

  await expect.poll(commandForScript).toBe("EVALSHA");
  expect(digest).toHaveBeenCalledOnce();
});
