import { expect, inject, test } from "vitest";
import { upstash } from "../../../adapters/upstash.ts";
import { createLocks } from "../../../src/index.ts";
import { read, root } from "../../support/docs/markdown.ts";
import { findSample } from "../../support/docs/samples.ts";
import { startProcess } from "../../support/processes/start.ts";
import { freePort } from "../../support/servers/free-port.ts";

test("the emulator's command in CONTRIBUTING.md serves locks on the chosen port", async () => {
  const port = await freePort();
  const { emulator } = JSON.parse(read("package.json")).scripts;
  const command = findSample("CONTRIBUTING.md", "emulator").replace("npm run emulator --", emulator);
  const words = command.replace(/\d+/, `${port}`).trim().split(" ");
  await startProcess(root, words, { REDIS_URL: inject("redisUrl") }).prints(/http:/);

  const backend = upstash({ url: `http://127.0.0.1:${port}`, token: "local" });
  const locks = createLocks(backend, { prefix: inject("redisPrefix"), fence: false });
  expect(await locks.request("emulator", () => locks.query("emulator"))).toMatchObject({ held: true });
});
