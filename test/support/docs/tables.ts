/** Finds tables and rows by their code, links, product names and figures, so that their wording can change. */
import { inlineCodeIn, proseOf, read } from "./markdown.ts";
import { figuresIn } from "./prose.ts";

export type Row = string[];

function cellsOf(line: string): Row {
  const cells = line.split(/(?<!\\)\|/).slice(1, -1);
  return cells.map((cell) => cell.trim());
}

/** The rows of each table, without its header. */
export function tablesIn(text: string): Row[][] {
  const tables = proseOf(text).match(/(?:^\|.*\|\n)+/gm) ?? [];
  return tables.map((table) => table.trim().split("\n").slice(2).map(cellsOf));
}

/** Returns the page's first table with a cell that contains `part`. */
export function findTable(page: string, part: string): Row[] {
  const table = tablesIn(read(page)).find((rows) => rows.flat().some((cell) => cell.includes(part)));
  if (!table) throw new Error(`${page} has no table with ${part}`);
  return table;
}

function wordsIn(text: string): string[] {
  const withoutTargets = text.replace(/\]\(.*?\)/g, "");
  return withoutTargets.toLowerCase().match(/[\w@]+(?:[./-]\w+)*/g) ?? [];
}

/** The product that a row's first cell names. The longest name wins, so a "MongoDB driver" is not "MongoDB". */
export function productOf([label = ""]: Row, products: string[]): string | undefined {
  const named = products.filter((product) => wordsIn(product).every((word) => wordsIn(label).includes(word)));
  return named.sort((a, b) => b.length - a.length)[0];
}

/** Returns the first row that names `product`, in the table that contains `tablePart`. */
export function findRow(page: string, tablePart: string, product: string): Row {
  const row = findTable(page, tablePart).find((cells) => productOf(cells, [product]));
  if (!row) throw new Error(`${page} has no row for ${product} in the table with ${tablePart}`);
  return row;
}

/** Whether a cell says yes or no, however it goes on. Undefined if it says neither. */
export function verdictOf(cell = ""): boolean | undefined {
  if (/^\W*(yes|always)\b/i.test(cell)) return true;
  if (/^\W*(no|not|never|only)\b/i.test(cell)) return false;
  return undefined;
}

const settingsOf = ([label = ""]: Row): string[] => inlineCodeIn(label).filter((code) => code.includes(": "));
const figuresOf = ([, ...cells]: Row): string[] => figuresIn(cells.join(" "));

function matches(row: Row, expected: Row): boolean {
  const hasSettings = settingsOf(expected).every((setting) => settingsOf(row).includes(setting));
  return hasSettings && figuresOf(expected).every((figure, index) => figure === figuresOf(row)[index]);
}

function rowsMissingFrom(table: Row[], expectedRows: Row[]): Row[] {
  const unused = [...table];
  const missing: Row[] = [];

  // Rows with settings choose first, because a row without any could take their match.
  for (const expected of [...expectedRows].sort((a, b) => settingsOf(b).length - settingsOf(a).length)) {
    const index = unused.findIndex((row) => matches(row, expected));
    if (index === -1) missing.push(expected);
    else unused.splice(index, 1);
  }
  return missing;
}

/**
 * Throws unless one table of the page has all these rows, in any order. A row is a label followed by figures. The page
 * may word a label as it likes, apart from settings such as `fence: false`.
 */
export function expectRows(page: string, rows: Row[]): void {
  const candidates = tablesIn(read(page)).map((table) => rowsMissingFrom(table, rows));
  const [missing = rows] = candidates.sort((a, b) => a.length - b.length);
  if (missing.length === 0) return;

  throw new Error(`${page} lacks rows with these figures:\n${missing.map((row) => row.join(" | ")).join("\n")}`);
}
