import { expect, test } from "vitest";
import { read, sectionUnder, tableUnder } from "../../docs/markdown.ts";
import { MONGODB_CLIENTS } from "./clients/mongodb.ts";
import { REDIS_CLIENTS } from "./clients/redis.ts";
import { SQL_CLIENTS } from "./clients/sql.ts";

const page = read("docs/guarantees.md");
const CLIENTS = [...REDIS_CLIENTS, ...SQL_CLIENTS, ...MONGODB_CLIENTS];

const NEEDED_FOR: Record<string, string> = { silent: "Silent connections", reset: "Reset connections" };
const GOES_WRONG: Record<string, string> = {
  silent: "A silent connection loses the lock",
  wrongPassword: "A wrong password is retried until `wait` ends",
};

const settings = tableUnder(page, "Required client settings");
const exceptions = tableUnder(page, "Clients with exceptions");
const rowsOf = (table: string[][], client: string) => table.filter(([name]) => name === client);

test.each(CLIENTS)("docs/guarantees.md has the settings and exceptions of $name", (client) => {
  const name = client.row ?? client.name;
  const needs = Object.entries(client.needs ?? {}).map(([fault, options]) => [
    name,
    options.map((option) => `\`${option}\``).join(", "),
    NEEDED_FOR[fault],
  ]);
  const limits = Object.keys(client.limits ?? {}).map((fault) => [name, GOES_WRONG[fault], expect.any(String)]);

  expect(rowsOf(settings, name)).toEqual(needs);
  expect(rowsOf(exceptions, name)).toEqual(limits);
  if (needs.length + limits.length === 0) expect(sectionUnder(page, "Connection faults")).toContain(name);
});

test("docs/guarantees.md lists no client that is not tested", () => {
  const tested = CLIENTS.map(({ row, name }) => row ?? name);
  for (const [name] of [...settings, ...exceptions]) expect(tested).toContain(name);
});
