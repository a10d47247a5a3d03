// Builds api/digest.ts of the current folder with Vercel's builder, and prints the status of a call without the secret.
// Its argument is the folder in which the builder is installed, and into which the function is written.
import { createRequire } from "node:module";
import { join } from "node:path";
import { pathToFileURL } from "node:url";

const [tools] = process.argv.slice(2);
const require = createRequire(join(tools, "package.json"));
const { build } = require("@vercel/node");
const { download, glob } = require("@vercel/build-utils");

const project = process.cwd();
const { output } = await build({
  files: await glob("**", { cwd: project, ignore: ["node_modules/**"] }),
  entrypoint: "api/digest.ts",
  workPath: project,
  repoRootPath: project,
  config: { zeroConfig: true },
  meta: { skipDownload: true },
});
await download(output.files, join(tools, "function"));

const { GET } = await import(pathToFileURL(join(tools, "function", output.handler)));
const { status } = await GET(new Request("http://localhost/api/digest"));
console.log(`status ${status}`);
