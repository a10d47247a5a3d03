// Upstash runs scripts in gopher-lua, and Dragonfly in Lua 5.4. The published build supplies the minified scripts.
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import * as fc from "fast-check";
import { createLocks } from "holdfast";
import { ioredis } from "holdfast/ioredis";
import { quorum } from "holdfast/quorum";
import { deleteResult, singleFlight } from "holdfast/single-flight";
import { upstash } from "holdfast/upstash";
import { Redis } from "ioredis";
import { afterAll, beforeAll, describe, expect, onTestFinished, test, vi } from "vitest";
import { SCRIPTS } from "../../../src/protocol/all.ts";
import { INTERPRETERS } from "../../support/lua/interpreters.ts";
import { type LuaServer, startLuaServer } from "../../support/lua/server.ts";
import { rawCommands } from "../../support/redis/raw-commands.ts";
import { respClient } from "../../support/redis/resp.ts";
import { fullSuite } from "../../support/scenarios/on-package.ts";
import { type RestServer, startRestServer } from "../../support/upstash/server.ts";
import { LISTS } from "./commands.ts";
import { compare, inMemory, OF_MEMORY } from "./compare.ts";

vi.setConfig({ maxConcurrency: 20 });

const withoutLayout = (script: string) => script.replace(/--.*|\s/g, "");

describe.each(Object.entries(INTERPRETERS))("%s", (_, install) => {
  const cleanups: (() => unknown)[] = [];
  const servers: LuaServer[] = [];
  let server: LuaServer;
  let rest: RestServer;
  let commands: ReturnType<typeof rawCommands>;

  beforeAll(async () => {
    const folder = mkdtempSync(join(tmpdir(), "holdfast-lua-"));
    cleanups.push(() => rmSync(folder, { recursive: true }));
    const interpreter = await install(folder);
    while (servers.length < 3) {
      server = await startLuaServer(interpreter);
      servers.push(server);
      cleanups.push(server.stop);
    }
    rest = await startRestServer({ redisUrl: server.url });
    commands = rawCommands([server.url]);
    cleanups.push(rest.close, commands.close);
  }, 900_000);

  afterAll(async () => {
    for (const cleanUp of cleanups.reverse()) await cleanUp();
  });

  function overTcp({ url }: LuaServer) {
    const client = new Redis(url, { protocol: 2 });
    cleanups.push(() => client.disconnect());
    return ioredis(client);
  }

  describe.each([
    ["over TCP", () => overTcp(server)],
    ["over REST", () => upstash({ url: rest.url, token: rest.token, timeout: 20_000 })],
  ])("%s", (_, transport) => fullSuite({ test: test.concurrent, transport, commands: (args) => commands.send(args) }));

  test("a quorum renews a lock, and stores and deletes a result", async () => {
    const locks = createLocks(quorum(servers.map(overTcp), { maxTtl: "5s" }), { ttl: "5s", wait: "30s" });
    onTestFinished(() => locks.close());
    await locks.request("job", async (lease) => {
      await lease.extend("5s");
      expect(await locks.query("job")).toMatchObject({ holders: [{ fence: lease.fence }] });
    });
    let computations = 0;
    const call = () => singleFlight(locks, "rates", { keep: "1m" }, () => ++computations);
    expect([await call(), await call()]).toEqual([1, 1]);
    await deleteResult(locks, "rates");
    expect(await call()).toBe(2);
  });

  test("an adapter without getMany joins the names of a multi-key lock", async () => {
    const { getMany, ...transport } = overTcp(server);
    await using locks = createLocks(transport);

    expect(await locks.request(["first", "second"], (lease) => lease.verify())).toBe(true);
  });

  // The tests above could hide a script's error, because the library retries, and cleans up in the background.
  test("every script has run, and none has raised a Lua error", () => {
    const executed = servers.flatMap(({ scripts }) => [...scripts]);
    for (const [name, script] of Object.entries(SCRIPTS)) {
      const runs = executed.filter(([source]) => withoutLayout(source) === withoutLayout(script));
      expect(runs, name).not.toEqual([]);
      // The suite provokes WRONGTYPE on purpose.
      const errors = runs.flatMap(([, raised]) => raised).filter((error) => !error.includes("WRONGTYPE"));
      expect(errors, name).toEqual([]);
    }
  });

  test.each(Object.entries(LISTS))("a list gives the same results as its port if it %s", async (_, steps) => {
    const client = respClient(server.url);
    onTestFinished(client.close);

    await compare(inMemory, steps, client);
  });

  test.each(OF_MEMORY)("random runs %s", { timeout: 900_000 }, async (_, runPorts, runs) => {
    const client = respClient(server.url);
    onTestFinished(client.close);
    // Every call in a script is a round trip here, and a run must end before its first key expires.
    const property = fc.asyncProperty(runs, (run) => compare(runPorts, run.slice(0, 15), client));
    await fc.assert(property, { numRuns: 200, seed: 1, endOnFailure: true });
  });
});
