import { styleText } from "node:util";

export type Look = "plain" | "faint" | "good" | "label" | "warn" | "bad" | "strong";

const STYLES: Record<Look, Parameters<typeof styleText>[0]> = {
  plain: [],
  faint: "dim",
  good: "green",
  label: ["bold", "black", "bgGreen"],
  warn: "yellow",
  bad: ["bold", "red"],
  strong: "bold",
};

/** Leaves the text as it is unless stdout has colors. */
export function paint(look: Look, text: string): string {
  return styleText(STYLES[look], text);
}
