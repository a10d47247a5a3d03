// The pattern of `list`, in which `*` stands for any text.

/** The text with which every matching name starts. */
export function literalStartOf(pattern: string): string {
  return pattern.split("*", 1)[0] as string;
}

/** Unlike a RegExp, this never backtracks. */
export function matchesPattern(pattern: string, name: string): boolean {
  const [first = "", ...parts] = pattern.split("*");
  const last = parts.pop();
  if (last === undefined) return name === pattern;

  let end = first.length;
  for (const part of parts) {
    const start = name.indexOf(part, end);
    if (start < 0) return false;
    end = start + part.length;
  }
  return name.startsWith(first) && name.slice(end).endsWith(last);
}
