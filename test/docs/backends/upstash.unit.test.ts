import { globSync } from "node:fs";
import { expect, test } from "vitest";
import { MANUAL_DEV_URL } from "../../support/docs/dev-server.ts";
import { pages, read, root } from "../../support/docs/markdown.ts";

test("no sample gives a local process the URL of a hosted database", () => {
  const readmes = globSync("examples/**/*.md", { cwd: root, exclude: ["**/node_modules", "**/.next"] });
  const manual = [...pages(), ...readmes.map((path) => ({ path, text: read(path) }))];

  const hosted = manual.flatMap(({ path, text }) =>
    [...text.matchAll(/UPSTASH_REDIS_REST_URL[=:]([^\s`]+)/g)]
      .filter(([, url]) => url !== MANUAL_DEV_URL)
      .map(([assignment]) => `${path}: ${assignment}`),
  );
  expect(hosted).toEqual([]);
});
