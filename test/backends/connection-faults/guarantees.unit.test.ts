import { expect, test } from "vitest";
import { read, sectionUnder, tableUnder } from "../../docs/markdown.ts";
import { MONGODB_CLIENTS } from "./clients/mongodb.ts";
import { REDIS_CLIENTS } from "./clients/redis.ts";
import { SQL_CLIENTS } from "./clients/sql.ts";
import type { Client, FaultName } from "./entries.ts";

const COLUMNS: Record<FaultName, string> = {
  reset: "Reset",
  resetDefaultPool: "Reset",
  silent: "Silent",
  stall: "Stall",
  outage: "Outage",
  wrongPassword: "Refusal",
  missingPrivilege: "Refusal",
  closedClient: "Refusal",
};
const HEADINGS = [...new Set(Object.values(COLUMNS))];

function cellOf({ limits, needs, exempt }: Client, heading: string): string {
  const faults = (Object.keys(COLUMNS) as FaultName[]).filter((fault) => COLUMNS[fault] === heading);
  if (faults.every((fault) => exempt?.[fault])) return "Untested";
  if (faults.some((fault) => limits?.[fault])) return "No";
  const options = faults.flatMap((fault) => needs?.[fault] ?? []);
  return options.map((option) => `\`${option}\``).join(", ") || "Yes";
}

test("the table in docs/guarantees.md says what the entries do", () => {
  const page = read("docs/guarantees.md");
  const rows = [...REDIS_CLIENTS, ...SQL_CLIENTS, ...MONGODB_CLIENTS].map((client) =>
    [client.row ?? client.name, ...HEADINGS.map((heading) => cellOf(client, heading))].join(" | "),
  );
  expect(sectionUnder(page, "Connection faults")).toContain(`| Client | ${HEADINGS.join(" | ")} |`);
  // Entries that share a row must agree.
  expect(tableUnder(page, "Connection faults").map((row) => row.join(" | "))).toEqual([...new Set(rows)]);
});
