import { expect, test } from "vitest";
import { runLive, startEmulator } from "./run.ts";

test("the whole live run passes on the emulator, at about its stated cost", { timeout: 900_000 }, async () => {
  const { rest, redis, variables } = await startEmulator();
  const { result, billed } = await rest.countBilled(() => runLive(variables));

  expect(result.output.match(/^FAIL .*\n.*/gm)).toBeNull();
  expect(result.code).toBe(0);
  expect(await redis.send("DBSIZE")).toBe(0);

  const estimate = Number(/roughly (\d+) commands/.exec(result.output)?.[1]);
  expect(estimate / billed, `${billed} commands were billed`).toBeGreaterThan(0.75);
  expect(estimate / billed, `${billed} commands were billed`).toBeLessThan(1.5);
});
