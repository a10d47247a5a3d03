import { spawnSync } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { type Block, read, root } from "./markdown.ts";

/** Maps each subpath of the package to its source file. */
export const SOURCES: Record<string, string> = Object.fromEntries(
  Object.entries<string>(JSON.parse(read("jsr.json")).exports).map(([subpath, source]) => [
    subpath.replace(".", "holdfast"),
    join(root, source),
  ]),
);

export const WORKERS_MODULE: string = join(root, "test/support/docs/workers-module.ts");

/** Type-checks each example as a separate module, as a user's compiler would. Errors give the page and line. */
export function typeCheck(samples: Block[], options: object = {}): string {
  const folder = mkdtempSync(join(tmpdir(), "holdfast-samples-"));
  try {
    const files = samples.map(({ page, line, code }) => {
      // An example that another one of its page imports starts with its file name in a comment.
      const name = /^\/\/ (\S+\.ts)\n/.exec(code)?.[1];
      const isFree = name && !existsSync(join(folder, page, name));
      const file = join(page, isFree ? name : `${line}.ts`);
      mkdirSync(dirname(join(folder, file)), { recursive: true });
      writeFileSync(join(folder, file), "\n".repeat(line - 1) + code);
      return file;
    });
    symlinkSync(join(root, "node_modules"), join(folder, "node_modules"));
    writeFileSync(join(folder, "package.json"), '{ "type": "module" }');
    const compilerOptions = {
      moduleDetection: "force",
      // Node's resolution is the stricter one: code that passes here also passes with a bundler.
      module: "nodenext",
      moduleResolution: "nodenext",
      // An example is only part of an application.
      isolatedDeclarations: false,
      declaration: false,
      noUnusedLocals: false,
      noUnusedParameters: false,
      paths: {
        ...Object.fromEntries(Object.entries(SOURCES).map(([name, source]) => [name, [source]])),
        "@neondatabase/serverless": [
          join(root, "test/adapters/database/node_modules/@neondatabase/serverless/index.d.mts"),
        ],
        "@nestjs/common": [join(root, "test/docs/node_modules/@nestjs/common/index.d.ts")],
        ai: [join(root, "test/docs/node_modules/ai/dist/index.d.ts")],
        express: [join(root, "test/docs/node_modules/@types/express/index.d.ts")],
        hono: [join(root, "test/docs/node_modules/hono/dist/index.d.ts")],
        "http-graceful-shutdown": [join(root, "test/docs/node_modules/http-graceful-shutdown/lib/index.d.ts")],
        bullmq: [join(root, "test/docs/node_modules/bullmq/dist/esm/index.d.ts")],
        "drizzle-orm/*": ["*/index.d.ts", "*.d.ts"].map((file) =>
          join(root, "test/adapters/database/node_modules/drizzle-orm", file),
        ),
        mongodb: [join(root, "test/adapters/mongodb/node_modules/mongodb/mongodb.d.ts")],
        mongoose: [join(root, "test/adapters/mongodb/node_modules/mongoose/types/index.d.ts")],
        "next/server": [join(root, "test/examples/node_modules/next/server.d.ts")],
        "hono/request": [join(root, "test/docs/node_modules/hono/dist/request.d.ts")],
        "mysql2/promise": [join(root, "test/adapters/database/node_modules/mysql2/promise.d.ts")],
        "cloudflare:workers": [WORKERS_MODULE],
        supertest: [join(root, "test/docs/node_modules/@types/supertest/index.d.ts")],
        "@vercel/functions": [join(root, "test/support/docs/fake-clients.ts")],
      },
      ...options,
    };
    const config = {
      extends: join(root, "tsconfig.json"),
      compilerOptions,
      files: [...files, join(root, "test/support/docs/ambient.d.ts")],
      include: [],
    };
    writeFileSync(join(folder, "tsconfig.json"), JSON.stringify(config));
    const tsc = join(root, "node_modules/typescript/bin/tsc");
    return spawnSync(process.execPath, [tsc, "-p", folder, "--singleThreaded"], { encoding: "utf8" }).stdout;
  } finally {
    rmSync(folder, { recursive: true });
  }
}
