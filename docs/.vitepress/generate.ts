/** Writes docs/api and llms.txt, which are committed. With `--check`, it only lists the files that are out of date. */
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { apiPages } from "./api.ts";
import { llmsTxt, root } from "./contents.ts";

const wanted = new Map([["llms.txt", llmsTxt()]]);
for (const [file, text] of apiPages()) wanted.set(`docs/api/${file}`, text);

mkdirSync(join(root, "docs/api"), { recursive: true });
const present = readdirSync(join(root, "docs/api")).map((file) => `docs/api/${file}`);

for (const path of new Set([...wanted.keys(), ...present])) {
  const [file, text] = [join(root, path), wanted.get(path)];
  if (existsSync(file) && readFileSync(file, "utf8") === text) continue;
  if (process.argv.includes("--check")) {
    console.error(`${path} is out of date. Run \`npm run docs:generate\` and commit the result.`);
    process.exitCode = 1;
  } else if (text === undefined) {
    rmSync(file);
  } else {
    writeFileSync(file, text);
  }
}
