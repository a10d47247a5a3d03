/** Finds tables and rows by their code and figures, so that their wording can change. */
import { inlineCodeIn, proseOf, read } from "./markdown.ts";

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

/** The numbers in a cell, outside its code and link targets, without thousands separators. */
export function figuresIn(cell: string): string[] {
  const words = cell.replace(/`.*?`|\]\(.*?\)/g, " ");
  return words.replace(/(?<=\d),(?=\d)/g, "").match(/\d+(?:\.\d+)*/g) ?? [];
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
