// Checks that a run stays inside its sandbox. It needs root as the runs do, so the nightly workflow starts it, with
// `node --test test/partitions/sandbox-cleanup.ts`.
import assert from "node:assert/strict";
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { readdirSync, readFileSync, readlinkSync, rmSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { test } from "node:test";
import { until } from "../support/until.ts";
import { type Run, readOptions } from "./options.ts";

const ARGS = ["upstash", "--seed", "1", "--seconds", "60", "--faults", "isolate"];
const [{ folder }] = readOptions(ARGS).runs as [Run];

const output = (program: string, ...args: string[]) => execFileSync(program, args, { encoding: "utf8" });
const machineState = () => [output("ip", "-brief", "address"), output("ip", "netns"), output("nft", "list", "tables")];
const childOf = (pid: unknown) => readFileSync(`/proc/${pid}/task/${pid}/children`, "utf8").trim();

function processesIn(namespace: string): string[] {
  return readdirSync("/proc").filter((pid) => {
    try {
      const isZombie = /\) Z /.test(readFileSync(`/proc/${pid}/stat`, "utf8"));
      return !isZombie && readlinkSync(`/proc/${pid}/ns/pid`) === namespace;
    } catch {
      return false;
    }
  });
}

for (const signal of ["SIGINT", "SIGKILL"] as const) {
  test(`a run has no route out, and leaves nothing behind after ${signal}`, { timeout: 180_000 }, async (context) => {
    const before = machineState();
    const main = spawn(process.execPath, [join(import.meta.dirname, "main.ts"), ...ARGS], {
      stdio: ["ignore", "pipe", "inherit"],
    });
    context.after(() => main.kill("SIGKILL"));
    for await (const line of createInterface(main.stdout)) if (line.includes("isolate")) break;
    main.stdout.resume();

    const firstProcess = childOf(childOf(main.pid));
    const namespace = readlinkSync(`/proc/${firstProcess}/ns/pid`);
    assert.match(output("nsenter", "--net", "--target", firstProcess, "ip", "route"), /^10\.99\.0\.0\/16 .*\n$/);
    assert.ok(processesIn(namespace).length > 5);
    assert.deepEqual(machineState(), before);

    main.kill(signal);
    await once(main, "exit");
    await until(async () => processesIn(namespace).length === 0, "a process outlived the run");
    assert.deepEqual(machineState(), before);
    rmSync(folder, { recursive: true });
  });
}
