import { join } from "node:path";
import { expect, test } from "vitest";
import { compile, type compilers, provideTypes, type Unit } from "./support/compilers.ts";
import { project } from "./support/installed.ts";
import { node } from "./support/nodes.ts";
import { run } from "./support/run.ts";

await provideTypes(project, "@types/node", "node_modules");
await provideTypes(project, "@cloudflare/workers-types", "test/package/npm/node_modules");

/** Each way to resolve modules, with what a module there is; that decides which declarations are read. */
const RESOLUTIONS = [
  { moduleResolution: "node16", module: "node16", files: ["program.mts", "program.cts"] },
  { moduleResolution: "nodenext", module: "nodenext", files: ["program.mts", "program.cts"], exact: false },
  { moduleResolution: "bundler", module: "esnext", files: ["program.mts"] },
];

/** Where the types of a platform come from, and what is compiled with them. */
const PLATFORMS = [
  { name: "dom", with: { lib: ["es2022", "dom"] }, files: ["real-signal.ts", "web-locks.ts"] },
  { name: "node", with: { types: ["node"] }, files: ["real-signal.ts"] },
  { name: "workers", with: { types: ["@cloudflare/workers-types"] }, files: ["real-signal.ts", "worker.ts"] },
  {
    name: "objects",
    with: { types: ["@cloudflare/workers-types"], skipLibCheck: false, allowImportingTsExtensions: true, noEmit: true },
    files: ["objects.ts"],
  },
];

const UNITS: Unit[] = [
  ...RESOLUTIONS.map(({ files, exact = true, ...options }) => ({
    name: options.moduleResolution,
    files,
    options: { ...options, exactOptionalPropertyTypes: exact },
  })),
  ...PLATFORMS.map(({ name, files, with: types }) => ({
    name,
    files,
    // A platform's own library takes seconds to check.
    options: { module: "esnext", moduleResolution: "bundler", skipLibCheck: true, ...types },
  })),
];

/** What these compilers say of programs that use the package, and what becomes of those. */
export function byTypeScript(versions: typeof compilers): void {
  test.for(versions)(
    "TypeScript $version: every subpath, without a platform's types and with each platform's",
    async ({ claimed, version, tsc }) => {
      expect(version.startsWith(`${claimed}.`)).toBe(true);
      const [out = ""] = await compile(project, tsc, `typescript-${claimed}`, UNITS);
      const main = "({ main }) => main().then(console.log)";
      for (const file of ["program.mjs", "program.cjs"]) {
        const code = `import(${JSON.stringify(join(out, file))}).then(${main})`;
        expect(await run(project.folder, node("20"), ["-e", code]), file).toBe("done\n");
      }
    },
  );
}

/**
 * TypeScript 5 with `module: "commonjs"` and nothing said of resolution, as many programs of that time have it: it does not
 * read `exports`, and finds a subpath's types by `typesVersions` alone.
 */
export function byOlderResolution(versions: typeof compilers): void {
  const options = { module: "commonjs", moduleResolution: "node10" };
  const units = [{ name: "node10", files: ["program.ts"], options }];
  test.for(versions)("TypeScript $version without `exports`: every subpath", async ({ claimed, tsc }) => {
    const [out = ""] = await compile(project, tsc, `older-${claimed}`, units);
    const code = `require(${JSON.stringify(join(out, "program.js"))}).main().then(console.log)`;
    expect(await run(project.folder, node("20"), ["-e", code])).toBe("done\n");
  });
}
