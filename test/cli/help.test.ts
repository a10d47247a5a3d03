import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { EXIT_DESCRIPTIONS } from "../../cli/exits.ts";
import { table, wrapText } from "../../cli/output.ts";
import { ask, startsProcesses } from "./support.ts";

startsProcesses();

const read = (path: string) => readFileSync(new URL(`../../${path}`, import.meta.url), "utf8");
const page = read("docs/cli.md");
const COMMANDS = ["run", "lock", "extend", "unlock", "status", "reset", "doctor"];

test("docs/cli.md quotes the help for run and the global options verbatim, and mentions every other option", async () => {
  const help = async (...words: string[]) => {
    const { code, stdout } = await ask([...words, "--help"]);
    expect(code).toBe(0);
    for (const line of stdout.split("\n")) expect(line.length, line).toBeLessThanOrEqual(80);
    return stdout;
  };
  for (const command of COMMANDS) {
    const [own = ""] = (await help(command)).split("\nGlobal Options:");
    if (command === "run")
      expect(page).toContain(`\`\`\`text\n${own.replace(/^ +-h, --help.*\n?/m, "").trim()}\n\`\`\``);
    for (const [, option = ""] of own.matchAll(/^ {2}(--[\w-]+)/gm)) expect(page).toContain(option);
  }
  const stdout = await help();
  expect(page).toContain(/^Options:\n[\s\S]*?\n(?=\n)/m.exec(stdout)?.[0]);
  for (const command of COMMANDS) expect(stdout).toMatch(new RegExp(`^ {2}${command} `, "m"));
  for (const [exit, meaning] of EXIT_DESCRIPTIONS) {
    expect(stdout).toContain(`${exit.padEnd(13)}  ${meaning}`);
    expect(page).toContain(`| ${exit} | ${meaning} |`);
  }
});

test("no subcommand prints the help and exits with 2, and --version prints the package version", async () => {
  expect(await ask([])).toMatchObject({ code: 2, stderr: expect.stringContaining("Usage: holdfast") });
  expect(await ask(["--version"])).toMatchObject({ code: 0, stdout: `${JSON.parse(read("package.json")).version}\n` });
});

test("the help for doctor names every backend that it checks", async () => {
  expect((await ask(["doctor", "--help"])).stdout).toMatch(/Redis, PostgreSQL, MySQL or MongoDB is/);
});

test("aliases resolve to their commands", async () => {
  for (const [word, command] of Object.entries({ list: "status", release: "unlock", free: "reset", kill: "reset" }))
    expect((await ask([word, "--help"])).stdout).toContain(`Usage: holdfast ${command}|`);
});

test("on a narrow terminal, a long name gets its own line and the columns stay aligned", () => {
  const long = "a:name:that:is:longer:than:a:quarter:of:it";
  const rows = [
    ["NAME", "STATE", "OWNER"],
    ["it", "held", "a"],
    [long, "free", "b"],
  ];
  expect(table(rows, 40)).toBe(`NAME  STATE  OWNER\nit    held   a\n${long}\n      free   b`);
  expect(table(rows).split("\n").at(-1)).toBe(`${long}  free   b`);
  expect(wrapText("a text of some words", 4, 14)).toBe("a text of\n    some words");
  // Terminals in some containers report a width of 0.
  expect(wrapText("a text of some words", 4, 0)).toBe("a text of some words");
  expect(table(rows, 0)).toBe(table(rows));
});
