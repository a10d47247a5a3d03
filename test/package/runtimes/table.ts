import { readFileSync, writeFileSync } from "node:fs";
import { nameOf, RUNTIMES, type Runtime, wiresOf } from "./list.ts";
import type { Wire } from "./suite/environment.ts";

const PAGE = new URL("./README.md", import.meta.url);
const BEGIN = "<!-- runtimes: written by `node test/package/runtimes/run.ts --write` -->";
const END = "<!-- /runtimes -->";

function label(wire: Wire, runtime: Runtime): string {
  if (wire === runtime.whole) return `${wire} (full suite)`;
  return runtime.over.includes(wire) ? wire : `*${wire}*`;
}

function row(runtime: Runtime): string {
  const wires = wiresOf(runtime).map((wire) => label(wire, runtime));
  const cells = [nameOf(runtime), runtime.package, wires.join(", "), runtime.lacks.join(", ") || "nothing"];
  return `| ${cells.join(" | ")} |`;
}

function table(): string {
  const head = [
    "| Runtime | Package | Adapters (short suite, *long run only*) | Missing features |",
    "|---|---|---|---|",
  ];
  return [BEGIN, "", ...head, ...RUNTIMES.map(row), "", END].join("\n");
}

function withTable(text: string): string {
  const [before, rest] = text.split(BEGIN) as [string, string?];
  const after = rest?.split(END)[1];
  if (after === undefined)
    throw new Error(`test/package/runtimes/README.md has no place for the table: ${BEGIN} and ${END}`);
  return before + table() + after;
}

export function tableIsCurrent(): boolean {
  const text = readFileSync(PAGE, "utf8");
  return withTable(text) === text;
}

export function writeTable(): void {
  writeFileSync(PAGE, withTable(readFileSync(PAGE, "utf8")));
}
