/** Checks that docs/reference.md has the same names, defaults and error codes as the sources. */
import { expect, test } from "vitest";
import { read } from "./markdown.ts";
import { type Member, publicApi } from "./public-api.ts";

interface Table {
  /**
   * The types whose members the rows describe. For a subpath's first table, this is the subpath, and the rows are its
   * other exports.
   */
  of: string[];
  columns: string[];
  rows: { names: string[]; cells: string[] }[];
}

/** The names in a cell. For example, `` `request(name, callback)` `` gives `request`. */
const namesIn = (cell: string) => [...cell.matchAll(/`([\w/-]+)/g)].map(([, name = ""]) => name);
const plain = (text = "") => text.replaceAll("`", "");

function tablesUnder(subpath: string): Table[] {
  const [, section = ""] = read("docs/reference.md").split(new RegExp(`^## ${subpath}\n`, "m"));
  const tables = (section.split(/^## /m)[0] ?? "").match(/(?:^\|.*\|\n)+/gm) ?? [];
  return tables.map((table) => {
    const [head = [], , ...rows] = table
      .trim()
      .split("\n")
      .map((line) =>
        line
          .slice(1, -1)
          .split("|")
          .map((cell) => cell.trim()),
      );
    return {
      of: namesIn(head[0] ?? ""),
      columns: head,
      rows: rows.map((cells) => ({ names: namesIn(cells[0] ?? ""), cells })),
    };
  });
}

test.each(publicApi())("the reference lists exactly what %s exports", (subpath, exported) => {
  const tables = tablesUnder(subpath);
  const described = tables.flatMap(({ of }) => of);
  const others = exported.filter(({ name }) => !described.includes(name));
  expect(others.filter(({ members }) => members.length > 0).map(({ name }) => name)).toEqual([]);

  for (const { of, columns, rows } of tables) {
    const types = exported.filter(({ name }) => of.includes(name));
    const members: Partial<Member>[] = of[0] === subpath ? others : types.flatMap((type) => type.members);
    if (of[0] !== subpath) expect(types.map(({ name }) => name).sort()).toEqual([...of].sort());
    expect(rows.flatMap(({ names }) => names).sort(), `the rows of ${of}`).toEqual(
      [...new Set(members.map(({ name }) => name))].sort(),
    );
    for (const { names, cells } of rows) {
      const member = members.find(({ name }) => name === names[0]);
      if (columns[1] === "default") expect(plain(cells[1]), `${of}.${names}`).toBe(plain(member?.byDefault));
      if (columns[1] === "class") expect(plain(cells[1]), `${of}.${names}`).toBe(member?.type);
    }
  }
});

test("the reference has no section for a subpath that does not exist", () => {
  const sections = [...read("docs/reference.md").matchAll(/^## (holdfast.*)$/gm)].map(([, subpath]) => subpath);
  expect(sections.sort()).toEqual(
    publicApi()
      .map(([subpath]) => subpath)
      .sort(),
  );
});

test("every export and each of its members has a docstring", () => {
  const silent = publicApi().flatMap(([subpath, exported]) =>
    exported.flatMap(({ name, documented, members }) => [
      ...(documented ? [] : [`${subpath}: ${name}`]),
      ...members.filter((member) => !member.documented).map((member) => `${subpath}: ${name}.${member.name}`),
    ]),
  );
  expect(silent).toEqual([]);
});

test("the reference lists the client versions that the tests use", () => {
  const { devDependencies } = JSON.parse(read("package.json")) as { devDependencies: Record<string, string> };
  const transports = read("docs/reference.md").split(/^## /m)[1];
  for (const client of [
    "ioredis",
    "ioredis5",
    "redis",
    "redis5",
    "redis4",
    "@upstash/redis",
    "pg",
    "postgres",
    "bun",
    "@valkey/valkey-glide",
  ])
    expect(transports).toContain(devDependencies[client]?.split("@").at(-1));
});
