// The only module that imports the cron parser, which must stay out of every entry point but holdfast/cron.
import { Cron } from "croner";
import { rejectOption } from "../core/validation.ts";
import { isWorkerd } from "../core/workerd.ts";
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
const WITHOUT_A_YEAR = "an expression without AWS's year, because we read the first of six fields as seconds";
const WITH_DAY_NAMES = 'an expression with names such as "MON" for weekdays, because this platform counts Sunday as 1';

/** `Intl` also accepts Java's abbreviations, in which BST is Bangladesh. */
const IANA_ABBREVIATION = /^(CET|EET|EST|GMT|HST|MET|MST|PRC|ROC|ROK|UCT|UTC|WET)$/i;

/** The parser's other messages quote the string, which may be a misplaced secret. */
const PARSER_REASON =
  /Invalid value for \w+|From value is larger than to value|steps cannot be greater than [a-z ]+part/;

/** The default zone is never the host's, or hosts in two zones would both run a daily job. */
export function readExpression({ cron, timeZone = "UTC" }: Record<string, unknown>, now: number): Expression {
  // The parser takes a string with a colon for a date, and an empty zone for the host's.
  if (typeof cron !== "string" || cron.includes(":")) rejectOption("cron", cron, AN_EXPRESSION);
  if (typeof timeZone !== "string" || !timeZone) rejectOption("timeZone", timeZone, A_TIME_ZONE);
  if (/^[a-z]{3}$/i.test(timeZone) && !IANA_ABBREVIATION.test(timeZone))
    rejectOption("timeZone", timeZone, A_TIME_ZONE);
  if (/^\s*(CRON_)?TZ=/.test(cron)) rejectOption("cron", cron, 'an expression whose zone is in "timeZone" instead');
  if (endsWithYear(cron)) rejectOption("cron", cron, WITHOUT_A_YEAR);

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

/** For an expression that is copied from the platform's trigger, and so must mean the same there. */
export function readTriggerExpression(options: Record<string, unknown>, now: number): Expression {
  const expression = readExpression(options, now);
  const weekdays = splitFields(options.cron as string).at(-1) as string;
  // A number after "/" or "#" is not a weekday.
  if (countsSundayAsOne() && /(^|[,+-])\d/.test(weekdays)) rejectOption("cron", options.cron, WITH_DAY_NAMES);
  return expression;
}

function countsSundayAsOne(): boolean {
  return isWorkerd() || !!(globalThis as { Deno?: { cron?: unknown } }).Deno?.cron;
}

const splitFields = (cron: string): string[] => cron.trim().split(/\s+/);

/** AWS needs a "?" in one of its two day fields, which we would read as the hour and the month. */
function endsWithYear(cron: string): boolean {
  const fields = splitFields(cron);
  const [, , hour, , month] = fields;
  return fields.length === 6 && (hour === "?" || month === "?");
}

function createParser(cron: string, timeZone: string): Cron {
  // An offset needs no `Intl`, whose first use costs a Worker much of its CPU time.
  const zone = timeZone === "UTC" ? { utcOffset: 0 } : { timezone: timeZone };
  try {
    return new Cron(cron, { ...PARSER_OPTIONS, ...zone });
  } catch (error) {
    const [reason] = PARSER_REASON.exec(`${error}`) ?? [];
    rejectOption("cron", cron, reason ? `a valid cron expression (${reason.toLowerCase()})` : AN_EXPRESSION);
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
