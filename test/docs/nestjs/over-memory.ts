// Runs the example's service with in-memory locks and no Redis, as a user's test would.
import "reflect-metadata";
import { setTimeout as sleep } from "node:timers/promises";
import { Global, Module } from "@nestjs/common";
import { Test } from "@nestjs/testing";
import { memory } from "../../../adapters/memory.ts";
import { createLocks, type Locks } from "../../../src/index.ts";

const { Invoices, LOCKS, LocksModule, REDIS } = await import(process.argv[2] as string);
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
const module = await Test.createTestingModule({ imports, providers: [Invoices] })
  .overrideProvider(LOCKS)
  .useValue(createLocks(memory()))
  .overrideProvider(REDIS)
  .useValue({ quit() {} })
  .compile();
const invoices = module.get(Invoices);
const locks: Locks = module.get(LOCKS);
console.log(invoices.locks === locks, await invoices.settle("7"));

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
