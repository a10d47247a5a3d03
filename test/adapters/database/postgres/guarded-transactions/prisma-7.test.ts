import { afterAll, beforeEach, expect, onTestFinished, test, vi } from "vitest";
import { serveHttp } from "../../../../support/network/http.ts";
import { failsWith } from "../../../../support/outcome.ts";
import { startPostgres } from "../../../../support/servers/postgres.ts";
import { guardFixture } from "./support/guard-fixture.ts";
import { type Prisma, prismaAt, prismaBehindAccelerate } from "./support/prisma.ts";

const server = await startPostgres();
const { pool, store, locks, close } = guardFixture(server.url);
const prisma = prismaAt(server.url);
afterAll(() => Promise.all([prisma.$disconnect(), close()]).finally(server.stop));

await pool.query(`CREATE TABLE "Invoice" (id int PRIMARY KEY); INSERT INTO "Invoice" VALUES (1)`);
await pool.query(`CREATE TABLE "Line" (id int PRIMARY KEY, "invoiceId" int, delay text DEFAULT pg_sleep(0.01))`);
beforeEach(() => pool.query(`DELETE FROM "Line"`));

const connectOrCreate = Array.from({ length: 20 }, (_, id) => ({ where: { id }, create: { id } }));

test("the client's timeout does not interrupt a nested write", async () => {
  const impatient = prismaAt(server.url, 100);
  onTestFinished(() => impatient.$disconnect());

  await locks.request("invoice", (lease) =>
    store.transaction(impatient, lease, ({ invoice }) =>
      invoice.update({ where: { id: 1 }, data: { lines: { connectOrCreate } } }),
    ),
  );

  expect((await pool.query(`SELECT FROM "Line"`)).rowCount).toBe(connectOrCreate.length);
});

test.for([
  { kind: "a client", extend: (client: Prisma) => client },
  { kind: "an extended client", extend: (client: Prisma) => client.$extends({ client: {} }) },
])("$kind with accelerateUrl is refused before it sends anything", async ({ extend }) => {
  let requests = 0;
  const accelerate = await serveHttp(async (_, __, response) => {
    requests++;
    response.writeHead(400).end("{}");
  });
  onTestFinished(accelerate.close);
  const remote = extend(prismaBehindAccelerate(`${accelerate.url.replace("http", "prisma+postgres")}/?api_key=test`));

  const call = locks.request("invoice", (lease) => store.transaction(remote, lease, () => expect.unreachable()));

  expect((await failsWith("OPTIONS", call)).message).toMatch(/accelerateUrl.*@prisma\/adapter-pg/);
  expect(requests).toBe(0);
});

test("a nested write does not continue after another branch has failed the transaction", async () => {
  let branches: PromiseLike<unknown>[] = [];
  const failed = locks.request("invoice", (lease) =>
    store.transaction(prisma, lease, ({ invoice }) => {
      branches = [
        invoice.update({ where: { id: 1 }, data: { lines: { connectOrCreate } } }),
        invoice.findUniqueOrThrow({ where: { id: 404 } }),
      ].map(async (operation) => operation);
      return Promise.all(branches);
    }),
  );

  await expect(failed).rejects.toMatchObject({ code: "P2025" });
  await Promise.allSettled(branches);
  expect((await pool.query(`SELECT id FROM "Line"`)).rows).toEqual([]);
});

test("the callback's error survives where MessageChannel throws, as on Next.js's Edge runtime", async () => {
  function throwUnsupported(): never {
    throw new Error("MessageChannel is not supported");
  }
  vi.stubGlobal("MessageChannel", throwUnsupported);
  onTestFinished(() => void vi.unstubAllGlobals());

  const declined = new Error("The card was declined");
  const failed = locks.request("payment", (lease) => store.transaction(prisma, lease, () => Promise.reject(declined)));

  await expect(failed).rejects.toBe(declined);
});

test("an extension can translate the callback's error", async () => {
  const declined = new Error("The card was declined");
  const $transaction = (work: () => Promise<unknown>) =>
    prisma.$transaction(work).catch((cause: unknown) => Promise.reject(new RangeError("translated", { cause })));
  const extended = prisma.$extends({ client: { $transaction } });

  const failed = locks.request("payment", (lease) =>
    store.transaction(extended, lease, () => Promise.reject(declined)),
  );

  await expect(failed).rejects.toMatchObject({ name: "RangeError", cause: declined });
});
