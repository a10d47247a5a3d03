// Reads catalog.txt. This must not import the library, which main.ts changes as it loads.
import { readFileSync } from "node:fs";

export interface Edit {
  find: string;
  replacement: string;
}

export interface Mutant {
  name: string;
  /** The file that has the text, or undefined if it may be anywhere in `src` and `adapters`. */
  file: string | undefined;
  edits: Edit[];
  /** The numbers of the invariants, one of which the bug must break. */
  invariants: number[];
  /** The options of `npm run simulate` for the first run to try. */
  options: string;
}

/** Returns the lines that start with `marker`, without it. */
function readLines(marker: string, text: string): string {
  const lines = text.split("\n").filter((line) => line.startsWith(marker));
  return lines.map((line) => line.slice(2)).join("\n");
}

function parseEntry(entry: string): Mutant {
  const [name = ""] = entry.split(":");
  const edits = entry.match(/^(- .*\n)+(\+.*\n)*/gm) ?? [];
  const [invariants = "", ...options] = readLines(">", entry).split(" ");

  return {
    name,
    file: readLines("@", entry) || undefined,
    edits: edits.map((edit) => ({ find: readLines("-", edit), replacement: readLines("+", edit) })),
    invariants: invariants.split("|").map(Number),
    options: options.join(" "),
  };
}

export function readCatalog(): Mutant[] {
  const [_heading, ...entries] = readFileSync(new URL("catalog.txt", import.meta.url), "utf8").split("\n\n");
  return entries.map(parseEntry);
}
