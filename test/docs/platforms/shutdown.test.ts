/** Sends SIGTERM to servers that are made of the manual's samples and their usual neighbors. */
import { once } from "node:events";
import { transformSync } from "esbuild";
import { afterAll, beforeAll, expect, test } from "vitest";
import { createNodeProject } from "../../support/docs/node-project.ts";
import { findSample } from "../../support/docs/samples.ts";
import { nestShutdown, shutdownOf } from "../../support/docs/shutdown.ts";
import { NODE_LOCKS } from "../../support/docs/walkthroughs.ts";
import { NODE } from "../../support/processes/executables.ts";
import { type RunningProcess, startProcess, startService } from "../../support/processes/start.ts";
import { type RespClient, respClient } from "../../support/redis/resp.ts";
import { type RedisServer, startRedis } from "../../support/servers/redis.ts";

const SHUTDOWN = shutdownOf("createServer()");
const LISTEN = 'server.listen(0, "127.0.0.1", () => console.log(server.address()));';

/** Only ends when its signal aborts. */
const ENDLESS_WORK = `
  async function work({ signal }) {
    console.log("working");
    await new Promise((resolve) => signal.addEventListener("abort", resolve));
  }`;

let server: RedisServer;
let redis: RespClient;

beforeAll(async () => {
  server = await startRedis();
  redis = respClient(server.url);
});

afterAll(async () => {
  redis?.close();
  await server?.stop();
});

/** The arguments that start `locks.ts` and this code, with less time for the holders and the exit. */
function prepareProgram(code: string): Parameters<typeof startService> {
  const source = (NODE_LOCKS + code)
    .replace(/grace: "10s"/g, "grace: 100")
    .replace("process.exit(), 5000", "process.exit(), 3000");
  const tsconfigRaw = { compilerOptions: { experimentalDecorators: true } };
  const folder = createNodeProject({ "main.js": transformSync(source, { loader: "ts", tsconfigRaw }).code });

  return [folder, [NODE, "main.js"], { REDIS_URL: server.url, LOCK_PREFIX: "lock:" }];
}

async function terminate(child: RunningProcess): Promise<void> {
  let hasEnded = false;
  void Promise.allSettled([child.ended]).then(() => (hasEnded = true));

  child.kill("SIGTERM");
  await expect.poll(() => hasEnded, { message: "the process does not exit" }).toBe(true);
}

test("alongside another Redis client, a server exits once an aborted job has saved its progress", async () => {
  const program = `${SHUTDOWN}${ENDLESS_WORK}${LISTEN}
    const cache = new Redis(process.env.REDIS_URL);
    await locks.request("import", work).catch(() => {});
    await new Promise((resolve) => setTimeout(resolve, 200));
    await cache.set("progress", "saved");`;
  const service = await startService(...prepareProgram(program));
  await service.prints(/working/);

  await terminate(service);

  expect(await service.ended).toMatchObject({ code: 0 });
  expect(await redis.send("EXISTS", "progress")).toBe(1);
  expect(await redis.send("EXISTS", "lock:import")).toBe(0);
});

test("a running job can still use the client that the shutdown closes", async () => {
  const shutdown = SHUTDOWN.replace(/\/\/ Close your database.*/, "db.disconnect();");
  const program = `${shutdown}${ENDLESS_WORK}${LISTEN}
    const db = new Redis(process.env.REDIS_URL);
    await locks.request("billing", (lease) => work(lease).then(() => db.set("billed", "all"))).catch(() => {});`;
  const service = await startService(...prepareProgram(program));
  await service.prints(/working/);

  await terminate(service);

  expect(shutdown).toContain("db.disconnect()");
  expect(await redis.send("EXISTS", "billed")).toBe(1);
});

test("a request that was accepted before the signal gets its response", async () => {
  const program = `${SHUTDOWN}${LISTEN}
    server.on("request", async (_request, response) => {
      const signaled = new Promise((resolve) => process.once("SIGTERM", resolve));
      console.log("accepted");
      await signaled;
      await new Promise((resolve) => setTimeout(resolve, 1000));
      response.end(await locks.request("shop", () => "Synced"));
    });`;
  const service = await startService(...prepareProgram(program));
  const body = fetch(service.url).then((response) => response.text(), String);
  await service.prints(/accepted/);

  await terminate(service);

  expect(await body).toBe("Synced");
});

test("a WebSocket is disconnected immediately, before the locks close", async () => {
  const program = `${SHUTDOWN.replace("timeout: 15_000", "timeout: 600_000")}${LISTEN}
    import { WebSocketServer } from "ws";
    new WebSocketServer({ server }).on("connection", (socket) => {
      socket.on("close", () => console.log("disconnected"));
    });
    ${ENDLESS_WORK}
    await locks.request("document", work).catch(() => console.log("closed"));`;
  const service = await startService(...prepareProgram(program));
  await service.prints(/working/);
  await once(new WebSocket(service.url.replace("http", "ws")), "open");

  await terminate(service);

  expect(await service.succeeds()).toMatch(/disconnected.*closed/s);
});

test("the lock of startup work is released although the server is not listening yet", async () => {
  const program = `${SHUTDOWN}${ENDLESS_WORK} await locks.request("warm-up", work).catch(() => {});`;
  const child = startProcess(...prepareProgram(program));
  await child.prints(/working/);

  await terminate(child);

  expect(await redis.send("EXISTS", "lock:warm-up")).toBe(0);
});

test("a failure to close is logged, and the server still exits", async () => {
  const program = `${SHUTDOWN}${LISTEN}
    setInterval(() => {}, 1000);
    redis.disconnect = () => { throw new Error("Closed twice"); };`;
  const service = await startService(...prepareProgram(program));

  await terminate(service);

  expect(service.printed()).toContain("Closed twice");
});

test("a failure to stop the workers is logged, and the locks are still released", async () => {
  const shutdown = SHUTDOWN.replace(/\/\/ .*queue workers.*/, 'throw new Error("Already stopped");');
  const program = `${shutdown}${ENDLESS_WORK}${LISTEN} await locks.request("mail", work).catch(() => {});`;
  const service = await startService(...prepareProgram(program));
  await service.prints(/working/);

  await terminate(service);

  expect(service.printed()).toContain("Already stopped");
  expect(await redis.send("EXISTS", "lock:mail")).toBe(0);
});

test("the line for Fastify closes the application, and logs the error of a hook", async () => {
  const lastLine = "await app.close().catch(console.error)";
  const program = `${SHUTDOWN.replace(/\.unref\(\);/, `$& ${lastLine};`)}${LISTEN}
    const app = { close: () => Promise.reject(new Error("Could not flush")) };`;
  const service = await startService(...prepareProgram(program));

  await terminate(service);

  expect(await service.succeeds()).toContain("Could not flush");
});

test("the cron sample does not keep a server running after SIGTERM", async () => {
  const program = `${findSample("report.ts")}${findSample("docs/tasks/cron.md", "void schedule(")}
    ${SHUTDOWN.replace("process.exit(), 5000", "process.exit(1), 5000")}
    ${LISTEN}`;
  const service = await startService(...prepareProgram(program));

  await terminate(service);

  await service.succeeds();
});

test("a Nest application serves requests during its shutdown delay, and then releases its locks", async () => {
  const program = `${findSample("locks.module.ts")}
    import { Controller, Get } from "@nestjs/common";
    import { NestFactory } from "@nestjs/core";

    const delay = Promise.withResolvers();

    @Controller()
    class Shops {
      beforeApplicationShutdown() {
        console.log("delaying");
        return delay.promise;
      }

      @Get()
      async sync() {
        await using _lease = await locks.acquire("delayed");
        delay.resolve();
        return "Synced";
      }
    }

    @Module({ imports: [LocksModule], controllers: [Shops] })
    class AppModule {}

    const app = await NestFactory.create(AppModule, { logger: ["error"] });
    app.enableShutdownHooks();
    await app.listen(0, "127.0.0.1");
    console.log(app.getHttpServer().address());`;
  const service = await startService(...prepareProgram(program));
  service.kill("SIGTERM");
  await service.prints(/delaying/);

  const response = await fetch(service.url, { headers: { connection: "close" } });

  expect(await response.text()).toBe("Synced");
  await service.ended;
  expect(await redis.send("EXISTS", "lock:delayed")).toBe(0);
});

test("a Nest application releases its locks and exits although an event stream is open", async () => {
  const program = `${findSample("locks.module.ts")}${ENDLESS_WORK}
    import { Controller, Sse } from "@nestjs/common";
    import { NestFactory } from "@nestjs/core";
    import { interval, map } from "rxjs";

    @Controller()
    class Events {
      @Sse()
      send() {
        return interval(50).pipe(map((count) => ({ data: { count } })));
      }
    }

    @Module({ imports: [LocksModule], controllers: [Events] })
    class AppModule {}

    const app = await NestFactory.create(AppModule, { logger: ["error"] });
    ${nestShutdown().replace("timeout: 15_000", "timeout: 100")}
    await app.listen(0, "127.0.0.1");
    console.log(server.address());
    await locks.request("job", work).catch(() => {});`;
  const service = await startService(...prepareProgram(program));
  await service.prints(/working/);
  const events = await fetch(service.url);
  const reading = events.text().catch(() => {});

  await terminate(service);

  expect(await service.ended).toMatchObject({ code: 0 });
  expect(await redis.send("EXISTS", "lock:job")).toBe(0);
  await reading;
});
