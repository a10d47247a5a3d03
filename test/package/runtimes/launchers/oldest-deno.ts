// Runs the suite on copies of `src` and `adapters`, which is how the manual has Deno and Supabase users install them.
import { execFileSync } from "node:child_process";
import { cpSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import jsr from "../../../../jsr.json" with { type: "json" };
import { OLDEST_DENO } from "../../../support/processes/executables.ts";
import { place, project } from "./main.ts";

const root = join(import.meta.dirname, "../../../..");

for (const folder of ["src", "adapters"]) {
  cpSync(join(root, folder), join(project, "holdfast", folder), { recursive: true });
}

const entries = Object.entries(jsr.exports).map(([subpath, file]) => [
  join("holdfast", subpath),
  `./${join("holdfast", file)}`,
]);
const imports = { ...Object.fromEntries(entries), croner: import.meta.resolve("croner") };
writeFileSync(join(project, "import-map.json"), JSON.stringify({ imports }));

// This version only has `await using` in TypeScript, which it compiles.
const using = join(project, "using.ts");
cpSync(join(import.meta.dirname, "../suite/using.ts"), using);

const flags = ["--allow-all", "--no-remote", "--node-modules-dir=manual", "--import-map=import-map.json"];
const env = {
  ...process.env,
  HOLDFAST_PLACE: JSON.stringify({ ...place, using: pathToFileURL(using).href }),
  DENO_DIR: join(project, "oldest-deno"),
  DENO_NO_UPDATE_CHECK: "1",
};
execFileSync(OLDEST_DENO, ["run", ...flags, "process.mjs"], { cwd: project, env, stdio: "inherit" });
