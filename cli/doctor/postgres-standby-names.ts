// Reads PostgreSQL's `synchronous_standby_names`, as in "a, b" or "ANY 2 (a, b, c)".

export interface SynchronousStandbys {
  /** How many standbys must confirm a commit. */
  required: number;
  names: string[];
}

/** A quoted name, in which `""` stands for a quote, an unquoted word, or the parenthesis that opens the list. */
const TOKEN = /"(?:[^"]|"")*"|[^\s,()"]+|\(/g;

const unquote = (token: string): string => (token.startsWith('"') ? token.slice(1, -1).replaceAll('""', '"') : token);

/** The server has already checked the syntax. */
export function parseStandbyNames(setting: string): SynchronousStandbys {
  const tokens: string[] = setting.match(TOKEN) ?? [];
  const listStart = tokens.indexOf("(");
  // A plain list waits for one standby.
  const required = listStart < 0 ? 1 : Number(tokens[listStart - 1]);
  return { required, names: tokens.slice(listStart + 1).map(unquote) };
}

/** Compares as PostgreSQL does, because only privileged roles can read a standby's `sync_state`. */
export function isListed({ names }: SynchronousStandbys, applicationName: string): boolean {
  return names.some((name) => name === "*" || name.toLowerCase() === applicationName.toLowerCase());
}
