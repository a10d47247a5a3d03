// Reads the catalog of mutants, and matches each entry against the source.
import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";

export interface Mutant {
  name: string;
  killer: string;
  /** The new contents of the files that the bug changes. */
  changed: Map<string, string>;
  /** Why the mutant no longer applies to the source, or "". */
  stale: string;
}

export const ROOT: string = fileURLToPath(new URL("../../..", import.meta.url));

const CATALOG = "test/protocol/mutants/catalog.txt";

const sources = globSync("{src,adapters}/**/*.ts", { cwd: ROOT, exclude: ["src/conformance/**"] });

/** Returns the lines of an entry that start with `sign`, without the sign. */
const behind = (sign: string, entry: string) =>
  entry
    .split("\n")
    .filter((line) => line[0] === sign)
    .map((line) => line.slice(2))
    .join("\n");

function read(entry: string, originals: Map<string, string>): Mutant {
  const mutant = { name: entry.split(":")[0] as string, killer: behind(">", entry), changed: new Map(), stale: "" };
  const files = behind("@", entry) ? [behind("@", entry)] : sources;
  for (const edit of entry.match(/^(- .*\n)+(\+.*\n)*/gm) ?? []) {
    const text = (file: string): string =>
      mutant.changed.get(file) ?? originals.get(file) ?? readFileSync(join(ROOT, file), "utf8");
    const find = behind("-", edit);
    const places = files.flatMap((file) => Array<string>(text(file).split(find).length - 1).fill(file));
    const [file = ""] = places;
    if (places.length === 1) {
      mutant.changed.set(
        file,
        text(file).replace(find, () => behind("+", edit)),
      );
    } else {
      mutant.stale = `update its entry in ${CATALOG}, because the source has this text ${places.length} times, not once: ${find}`;
    }
  }
  return mutant;
}

export function readCatalog(): Mutant[] {
  const originals = new Map(sources.map((file) => [file, readFileSync(join(ROOT, file), "utf8")]));
  return readFileSync(join(ROOT, CATALOG), "utf8")
    .split(/\n(?=\n)/)
    .map((entry) => `${entry.trim()}\n`)
    .filter((entry) => /^[\w-]+: /.test(entry))
    .map((entry) => read(entry, originals));
}
