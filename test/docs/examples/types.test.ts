import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { expect, test } from "vitest";
import { install } from "./support/deployed.ts";
import { addSamples } from "./support/next-samples.ts";
import { DENO, NODE, start, TSC } from "./support/run.ts";

const examples = fileURLToPath(new URL("../../../examples", import.meta.url));
const commands: Record<string, (folder: string) => string[]> = {
  "deno-server": () => [DENO, "check", "--cached-only", "main.ts"],
  // This example is checked in place, because it uses the library from this checkout.
  "cloudflare-worker": () => [NODE, TSC, "--noEmit", "-p", join(examples, "cloudflare-worker")],
};

test.each(readdirSync(examples).filter((name) => !/README|fencing/.test(name)))("%s compiles", async (example) => {
  const folder = mkdtempSync(join(tmpdir(), "holdfast-types-"));
  try {
    install(example, folder);
    if (example === "vercel-edge-next") addSamples(folder);
    const { code, printed } = await start(folder, commands[example]?.(folder) ?? [NODE, TSC]).ended;
    expect({ code, printed }).toMatchObject({ code: 0 });
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
});
