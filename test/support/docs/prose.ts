/** Finds commands, settings and figures in a page by their code, so that its headings and sentences can change. */
import { inlineCodeIn, proseOf, read } from "./markdown.ts";

/** Returns the inline code that contains or matches `part`. The page may repeat it, but not vary it. */
export function findCode(page: string, part: string | RegExp): string {
  const matches = (code: string): boolean => (typeof part === "string" ? code.includes(part) : part.test(code));
  const [code, other] = new Set(inlineCodeIn(read(page)).filter(matches));

  if (!code) throw new Error(`${page} has no inline code with ${part}`);
  if (other) throw new Error(`${page} has different inline code with ${part}: \`${code}\` and \`${other}\``);
  return code;
}

/** Returns the first prose between two headings that contains `part`, which should be code or a link. */
export function findSection(page: string, part: string): string {
  const sections = proseOf(read(page)).split(/^#+ .*/m);
  const section = sections.find((text) => text.includes(part));
  if (!section) throw new Error(`${page} has no section with ${part}`);
  return section;
}

/** Returns the page's numbered lists. Each step includes the indented lines that follow it. */
export function proceduresOf(page: string): string[][] {
  const lists = read(page).match(/^\d+\. .*\n(?:\n*(?:\d+\.| ) .*\n)*/gm) ?? [];
  return lists.map((list) => list.split(/^\d+\. /m).slice(1));
}

/** Returns the steps of the first numbered list that contains `command`. */
export function findProcedure(page: string, command: string): string[] {
  const procedure = proceduresOf(page).find((steps) => steps.some((step) => step.includes(command)));
  if (!procedure) throw new Error(`${page} has no numbered list with ${command}`);
  return procedure;
}

/** The numbers outside code and link targets, without thousands separators. */
export function figuresIn(text: string): string[] {
  const words = proseOf(text).replace(/`.*?`|\]\(.*?\)/g, " ");
  return words.replace(/(?<=\d),(?=\d)/g, "").match(/\d+(?:\.\d+)*/g) ?? [];
}

/** Throws unless the page has each figure. With `near`, only the section that contains that code or link counts. */
export function expectFigures(page: string, figures: (string | number)[], near?: string): void {
  const stated = figuresIn(near ? findSection(page, near) : read(page));
  const missing = figures.filter((figure) => !stated.includes(`${figure}`));
  if (missing.length === 0) return;

  throw new Error(`${page} lacks the figure ${missing.join(" and ")}${near ? ` in the section with ${near}` : ""}`);
}
