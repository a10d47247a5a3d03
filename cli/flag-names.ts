// The library's messages name its options, which the user of the CLI knows as flags.

const FLAG_BY_OPTION: Readonly<Record<string, string>> = {
  commandTimeout: "--timeout",
  cron: "--cron",
  grace: "--grace",
  limit: "--limit",
  maxHold: "--max-hold",
  maxTtl: "--max-ttl",
  minHold: "--min-hold",
  owner: "--owner",
  prefix: "--prefix",
  replicas: "--replicas",
  shared: "--shared",
  table: "--table",
  timeZone: "--time-zone",
  ttl: "--ttl",
  wait: "--wait",
  weight: "--weight",
};

/** A quoted word, unless it is the user's own lock name, owner or value. */
const QUOTED_OPTION = /(?<!\b(?:lock|name|by|of|got|prefix) )(?:mode: )?"(\w+)"/g;

/** `overrides` has the options that a subcommand takes as arguments. */
export function withFlagNames(message: string, overrides: Record<string, string> = {}): string {
  const names = new Map(Object.entries({ ...FLAG_BY_OPTION, ...overrides }));
  return message
    .replace(QUOTED_OPTION, (quoted, option) => names.get(option) ?? quoted)
    .replace('To repeat a failed run, pass "repeatable": true', "To run the job by hand, use request()")
    .replace(/\b(use|with) request\(\)/, "$1 holdfast run without --cron");
}
