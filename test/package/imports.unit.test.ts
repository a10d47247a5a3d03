import { readdirSync, readFileSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import { fileURLToPath } from "node:url";
import { expect, test } from "vitest";

const src = fileURLToPath(new URL("../../src", import.meta.url));

/** The layers of src. Each may import from the earlier ones, and the root may import from all of them. */
const LAYERS = ["api", "protocol", "redis", "core", "queue", "multi-key", "quorum", "single-flight"];

/** The folders that a file in `folder` may import from. */
function allowedFor(folder: string): readonly string[] {
  if (folder === ".") return [".", ...LAYERS, "otel", "testing"];
  // The conformance suite uses the library as an application does.
  if (folder === "conformance") return ["."];
  // The testing kit also needs the script sources. The OpenTelemetry integration needs only the public API.
  if (folder === "testing") return ["api", "protocol"];
  return folder === "otel" ? ["api"] : LAYERS.slice(0, LAYERS.indexOf(folder));
}

test("src imports only from lower layers, and its only external import is the optional peer", () => {
  const files = readdirSync(src, { recursive: true, encoding: "utf8" }).filter((file) => file.endsWith(".ts"));
  const wrong = files.flatMap((file) => {
    const folder = dirname(file);
    const allowed = [folder, ...allowedFor(folder)];
    const imports = readFileSync(join(src, file), "utf8").matchAll(
      /^(?:import|export)\b(?:[^;"]* from)? "([^"]+)";$/gm,
    );
    return [...imports].flatMap(([, to = ""]) => {
      const inside = to.startsWith(".") && allowed.includes(dirname(relative(src, join(src, folder, to))));
      return inside || (to === "@opentelemetry/api" && /^otel\b/.test(file)) ? [] : `${file} imports ${to}`;
    });
  });
  expect(files.length).toBeGreaterThan(50);
  expect(wrong).toEqual([]);
});
