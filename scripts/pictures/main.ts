// `npm run pictures` regenerates the images in the README and docs/benchmarks.md.
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { oneLock } from "./one-lock.ts";
import { waits } from "./waits.ts";

const docs = new URL("../../docs/", import.meta.url);
mkdirSync(new URL("images", docs), { recursive: true });
writeFileSync(new URL("images/one-lock.svg", docs), await oneLock());
writeFileSync(new URL("images/waits.svg", docs), waits(readFileSync(new URL("benchmarks.md", docs), "utf8")));
