// The only module that imports the cron parser, which must stay out of every entry point but holdfast/cron.
import { Cron } from "croner";
import { rejectOption } from "../core/validation.ts";
import { type Period, toDate } from "./time.ts";

/** A cron expression in its time zone. */
export interface Expression {
  periodAt(time: number): Period;
}

const PARSER_OPTIONS = {
  // Otherwise, "0 2,14 * * *" loses a run when summer time begins.
  fixedTimeRule: "no-wildcard",
  // Other schedulers accept steps such as "5/10".
  sloppyRanges: true,
  // With a year, a schedule could end.
  mode: "5-or-6-parts",
} as const;

const AN_EXPRESSION = 'a cron expression with five fields, or six with seconds first, such as "0 8 * * *"';
const A_TIME_ZONE = 'an IANA time zone, such as "Europe/Berlin"';

/** The default zone is never the host's, or hosts in two zones would both run a daily job. */
export function readExpression({ cron, timeZone = "UTC" }: Record<string, unknown>, now: number): Expression {
  // The parser takes a string with a colon for a date, and an empty zone for the host's.
  if (typeof cron !== "string" || cron.includes(":")) rejectOption("cron", cron, AN_EXPRESSION);
  if (typeof timeZone !== "string" || !timeZone) rejectOption("timeZone", timeZone, A_TIME_ZONE);

  const parser = createParser(cron, timeZone);
  if (!isEverDue(parser, timeZone, now)) rejectOption("cron", cron, "an expression for a date that exists");

  return {
    periodAt(time) {
      // Both searches exclude the time that they start from.
      const [start] = parser.previousRuns(1, toDate(time + 1));
      return { start: Number(start), end: Number(parser.nextRun(toDate(time))) };
    },
  };
}

function createParser(cron: string, timeZone: string): Cron {
  // An offset needs no `Intl`, whose first use costs a Worker much of its CPU time.
  const zone = timeZone === "UTC" ? { utcOffset: 0 } : { timezone: timeZone };
  try {
    return new Cron(cron, { ...PARSER_OPTIONS, ...zone });
  } catch (error) {
    // The parser's other messages quote the whole string, which may be a misplaced secret.
    const [reason] = /Invalid value for \w+/.exec(`${error}`) ?? [];
    rejectOption("cron", cron, reason ? `${AN_EXPRESSION} (${reason.toLowerCase()})` : AN_EXPRESSION);
  }
}

/** The parser only checks the zone when it searches. */
function isEverDue(parser: Cron, timeZone: string, now: number): boolean {
  try {
    return parser.nextRun(toDate(now)) !== null;
  } catch {
    rejectOption("timeZone", timeZone, A_TIME_ZONE);
  }
}
