// Runs the example's service with an in-memory `locks.ts`.
import "reflect-metadata";
import { setTimeout as sleep } from "node:timers/promises";
import { Global, Module } from "@nestjs/common";
import { Test } from "@nestjs/testing";
import { memory } from "../../../adapters/memory.ts";
import { createLocks, type Locks } from "../../../src/index.ts";

const locks: Locks = createLocks(memory());
Object.assign(globalThis, { locks, closeLocks: () => locks.close({ grace: "10s" }) });

const { Invoices, LOCKS, LocksModule } = await import(process.argv[2] as string);
let connected = true;
class DatabaseModule {
  onApplicationShutdown(): void {
    connected = false;
  }
}
Module({})(DatabaseModule);
Global()(DatabaseModule);

/** Like a worker of `@nestjs/bullmq`, this takes jobs until its `onApplicationShutdown`. */
class WorkerModule {
  async onApplicationShutdown(): Promise<void> {
    console.log(await invoices.settle("last").catch(({ code }: { code: string }) => code));
  }
}
Module({})(WorkerModule);

const imports = [WorkerModule, DatabaseModule, LocksModule];
const module = await Test.createTestingModule({ imports, providers: [Invoices] }).compile();
const invoices = module.get(Invoices);
console.log(invoices.locks === module.get(LOCKS), await invoices.settle("7"));

const held = await locks.acquire("invoice:8");
const settling = invoices.settle("8");
console.log(await locks.tryAcquire("invoice:8"));
await held.release();
console.log(await settling);
const job = await locks.acquire("report");
const closed = module.close();
await sleep(50);
console.log(connected && job.held ? "job finished" : "job interrupted");
await job.release();
await closed;
console.log(await invoices.settle("9").catch(({ code }: { code: string }) => code));

// A user's test gives the next application new locks, as `resetLocks` does.
Object.assign(locks, createLocks(memory()));
const next = await Test.createTestingModule({ imports: [LocksModule], providers: [Invoices] }).compile();
console.log(await next.get(Invoices).settle("10"));
await next.close();
