import { createRequire } from "node:module";
import { PrismaPg } from "@prisma/adapter-pg";
import { getPrismaClient } from "@prisma/client/runtime/client";

const require = createRequire(import.meta.url);
const COMPILER = "@prisma/client/runtime/query_compiler_fast_bg.postgresql";

const SCHEMA = `
datasource db {
  provider = "postgresql"
}
model Invoice {
  id    Int    @id
  lines Line[]
}
model Line {
  id        Int     @id
  invoiceId Int
  invoice   Invoice @relation(fields: [invoiceId], references: [id])
}`;

const integer = (name: string) => ({ name, kind: "scalar", type: "Int" }) as const;
const relation = (name: string, type: string) =>
  ({ name, kind: "object", type, relationName: "InvoiceToLine" }) as const;
const MODELS = {
  Invoice: { dbName: null, fields: [integer("id"), relation("lines", "Line")] },
  Line: { dbName: null, fields: [integer("id"), integer("invoiceId"), relation("invoice", "Invoice")] },
};

/** The client for that schema. `prisma generate` would create it, but takes 200 MB to install. */
const PrismaClient = getPrismaClient({
  activeProvider: "postgresql",
  clientVersion: "",
  engineVersion: "",
  previewFeatures: [],
  inlineSchema: SCHEMA,
  runtimeDataModel: { models: MODELS as never, enums: {}, types: {} },
  parameterizationSchema: { strings: [], graph: "AAAA" },
  compilerWasm: {
    importName: "./query_compiler_fast_bg.js",
    getRuntime: async () => require(`${COMPILER}.js`),
    getQueryCompilerWasmModule: () =>
      WebAssembly.compile(Buffer.from(require(`${COMPILER}.wasm-base64.js`).wasm, "base64")),
  },
});

export interface Prisma {
  $transaction(work: (tx: Pick<Prisma, "$queryRawUnsafe" | "invoice">) => Promise<unknown>): Promise<unknown>;
  $queryRawUnsafe(text: string): PromiseLike<unknown>;
  invoice: Record<"update" | "findUniqueOrThrow", (args: object) => PromiseLike<unknown>>;
  $extends(extension: object): Prisma;
  $disconnect(): Promise<void>;
}

/** The default timeouts are long enough for a busy machine. */
export const prismaAt = (connectionString: string, timeout = 60_000): Prisma =>
  new PrismaClient({
    adapter: new PrismaPg({ connectionString, max: 1 }),
    transactionOptions: { maxWait: 60_000, timeout },
  }) as unknown as Prisma;

export const prismaBehindAccelerate = (accelerateUrl: string): Prisma =>
  new PrismaClient({ accelerateUrl }) as unknown as Prisma;
