export type Look = "plain" | "faint" | "good" | "label" | "warn" | "bad" | "strong";

export type Paint = (look: Look, text: string) => string;

/** ANSI codes, because early releases of Node.js 20 lack `styleText`. */
const STYLES = { faint: "2", good: "32", label: "1;30;42", warn: "33", bad: "1;31", strong: "1" } as const;

/** Whether to use colors. See https://no-color.org */
export function wantsColor(stream: { isTTY?: boolean }, env: NodeJS.ProcessEnv): boolean {
  return stream.isTTY === true && !env.NO_COLOR && env.TERM !== "dumb";
}

export function painter(color: boolean): Paint {
  if (!color) return (_look, text) => text;
  return (look, text) => {
    if (look === "plain") return text;
    return `\x1b[${STYLES[look]}m${text}\x1b[0m`;
  };
}
