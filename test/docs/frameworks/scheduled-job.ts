// Starts three Nest applications with `@locked` above `@Cron`, and prints how often one scheduled run does the work.
import "reflect-metadata";
import { Cron, ScheduleModule, SchedulerRegistry } from "@nestjs/schedule";
import { Test } from "@nestjs/testing";
import { memory } from "../../../adapters/memory.ts";
import { locked } from "../../../src/decorators.ts";
import { createLocks } from "../../../src/index.ts";

const store = memory();
let runs = 0;

class Reports {
  readonly locks = createLocks(store);

  async send(): Promise<void> {
    runs++;
  }
}

// Node.js cannot run decorator syntax, so this applies them as TypeScript does. They are listed from top to bottom.
const decorators = [
  locked({ name: "report", locks: (self: Reports) => self.locks, skipIfHeld: true, maxOutage: "20s", minHold: "30s" }),
  Cron("0 0 1 1 *", { name: "report", waitForCompletion: true }),
] as MethodDecorator[];
const method = Object.getOwnPropertyDescriptor(Reports.prototype, "send");
Object.defineProperty(Reports.prototype, "send", Reflect.decorate(decorators, Reports.prototype, "send", method));

async function runInstance(): Promise<void> {
  const app = await Test.createTestingModule({ imports: [ScheduleModule.forRoot()], providers: [Reports] }).compile();
  await app.init();
  await app.get(SchedulerRegistry).getCronJob("report").fireOnTick();
  await app.close();
}

await Promise.all([runInstance(), runInstance(), runInstance()]);
console.log(`runs: ${runs}`);
