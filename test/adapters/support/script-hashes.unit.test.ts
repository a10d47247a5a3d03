import { expect, onTestFinished, test, vi } from "vitest";
import { command } from "../../../adapters/command.ts";

test("a script is only hashed when it is used again, so a process's first lock does not load WebCrypto", async () => {
  const digest = vi.spyOn(crypto.subtle, "digest");
  onTestFinished(() => digest.mockRestore());
  const transport = command(async ([name]) => name);
  // The hashes are cached for the whole process, which other test files share.
  const commandForScript = () => transport.eval("return 'no other test has this script'", [], []);

  expect(await commandForScript()).toBe("EVAL");
  expect(digest).not.toHaveBeenCalled();

  await expect.poll(commandForScript).toBe("EVALSHA");
  expect(digest).toHaveBeenCalledOnce();
});
