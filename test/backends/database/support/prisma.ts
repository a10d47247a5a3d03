import { createRequire } from "node:module";
import { PrismaPg } from "@prisma/adapter-pg";
import { getPrismaClient } from "@prisma/client/runtime/client";

const require = createRequire(import.meta.url);
const COMPILER = "@prisma/client/runtime/query_compiler_fast_bg.postgresql";

/** The client for a schema without models. `prisma generate` would create it, but takes 200 MB to install. */
const PrismaClient = getPrismaClient({
  activeProvider: "postgresql",
  clientVersion: "",
  engineVersion: "",
  previewFeatures: [],
  inlineSchema: 'datasource db {\nprovider = "postgresql"\n}',
  runtimeDataModel: { models: {}, enums: {}, types: {} },
  parameterizationSchema: { strings: [], graph: "AAAA" },
  compilerWasm: {
    importName: "./query_compiler_fast_bg.js",
    getRuntime: async () => require(`${COMPILER}.js`),
    getQueryCompilerWasmModule: () =>
      WebAssembly.compile(Buffer.from(require(`${COMPILER}.wasm-base64.js`).wasm, "base64")),
  },
});

export interface Prisma {
  $transaction(work: (tx: Pick<Prisma, "$queryRawUnsafe">) => Promise<unknown>): Promise<unknown>;
  $queryRawUnsafe(text: string): PromiseLike<unknown>;
  $disconnect(): Promise<void>;
}

/** The timeouts are long enough for a busy machine. */
export const prismaAt = (connectionString: string): Prisma =>
  new PrismaClient({
    adapter: new PrismaPg({ connectionString, max: 1 }),
    transactionOptions: { maxWait: 60_000, timeout: 60_000 },
  });
