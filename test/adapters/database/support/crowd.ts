import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import type { Readable } from "node:stream";
import { expect, onTestFinished } from "vitest";
import type { Kind } from "../../../support/drivers/sql-clients.ts";
import { runCommand } from "../../../support/processes/command.ts";
import { storageFolder } from "../../../support/servers/storage-folder.ts";

/**
 * Runs one process per client, all on one lock. Asserts that no update is lost, no call fails, and every process
 * exits on its own.
 */
export async function takeTurns(
  kinds: readonly Kind[],
  address: string,
  callers: number,
  turns: number,
): Promise<void> {
  const folder = storageFolder();
  const counter = `${folder.path}/counter`;
  writeFileSync(counter, "0");
  const program = `${import.meta.dirname}/crowd-child.ts`;
  const runs = kinds.map((kind) =>
    runCommand(process.execPath, [program, kind, address, counter, `${callers}`, `${turns}`]),
  );
  onTestFinished(() => {
    for (const { child } of runs) child.kill();
    folder.remove();
  });
  await Promise.all(runs.map((run) => Promise.race([run, once(run.child.stdout as Readable, "data")])));
  for (const { child } of runs) child.stdin?.end();
  expect((await Promise.all(runs)).map(({ stdout }) => stdout)).toEqual(kinds.map(() => "ready\n"));
  expect(Number(readFileSync(counter, "utf8"))).toBe(kinds.length * callers * turns);
}
