import { startWorkerd, workerOptionsFor } from "../../../support/cloudflare/workerd.ts";
import { bundle, nodeModules } from "../compile.ts";
import type { Result } from "../suite/environment.ts";
import { nodePaths, place, print, versionOf } from "./main.ts";

/** Runs the whole suite in one request to a Worker, with or without Node.js modules. */
const [, , compatibilityDate, ...compatibilityFlags] = process.argv;
const hasNodeModules = compatibilityFlags.includes("nodejs_compat");
const entry = hasNodeModules ? "entries/worker-node.ts" : "entries/worker.ts";
const contents = await bundle({
  entryPoints: [entry],
  nodePaths,
  format: "esm",
  plugins: hasNodeModules ? [nodeModules] : [],
});
const miniflare = startWorkerd({
  ...workerOptionsFor(contents, compatibilityDate),
  compatibilityFlags,
});
try {
  const response = await miniflare.dispatchFetch("http://worker/", { method: "POST", body: JSON.stringify(place) });
  const answer = await response.text();
  if (!response.ok) throw new Error(answer);
  print(versionOf("workerd"), JSON.parse(answer) as Result[]);
} finally {
  await miniflare.dispose();
}
