// Evaluates every `locks.ts` of the manual and the examples, with stand-ins for the packages that it imports.
import { transformSync } from "esbuild";
import { describe, expect, test, vi } from "vitest";
import type { LocksOptions } from "../../../src/index.ts";
import { blocksOf, pages, read } from "../../support/docs/markdown.ts";
import { AsyncFunction, findSample, toFunctionBody } from "../../support/docs/samples.ts";

type Variables = Record<string, string>;

const isLocksFile = (code: string) => /^\/\/ (\w+\/)?locks\.ts\n|^export const locks = /m.test(code);
const FILES = [
  ...pages()
    .filter(({ path }) => /^docs\/(platforms|backends|operate)\//.test(path))
    .flatMap(blocksOf)
    .filter(({ code }) => isLocksFile(code))
    .map(({ page, line, code }) => ({ name: `${page}:${line}`, code })),
  ...["examples/vercel-cron/api/_locks.ts", "examples/vercel-next/lib/locks.ts"].map((name) => ({
    name,
    code: read(name),
  })),
];
const isForRedis = ({ code }: { code: string }) => /"holdfast\/(ioredis|node-redis|upstash)"/.test(code);

const ADDRESSES = { REDIS_URL: "url", DATABASE_URL: "url", MONGODB_URI: "url", MONGODB_DB: "app", HYPERDRIVE: {} };

/** Has every member, and can be called and constructed. */
const anything: unknown = new Proxy(Object.bind(null), {
  get: (_, key) => (key === "then" ? undefined : key === Symbol.toPrimitive ? () => "anything" : anything),
  apply: () => anything,
  construct: () => anything as object,
});

async function importFile(code: string, variables: Variables) {
  const createLocks = vi.fn();
  const env = { ...ADDRESSES, ...variables };
  const imported = transformSync(code, { loader: "ts" }).code.match(/(?<=^import )[^;]*(?= from)/gm) ?? [];
  const scope = {
    ...Object.fromEntries((imported.join().match(/\w+/g) ?? []).map((name) => [name, anything])),
    ...{
      redis: anything,
      createLocks,
      env,
      globalThis: {},
      process: { env },
      Deno: { env: new Map(Object.entries(env)) },
    },
  };

  // The block lets a file declare its own `redis`, which a fragment only uses.
  const body = `{${toFunctionBody(code)} return typeof getLocks === "function" ? getLocks : () => {}; }`;
  const getLocks: () => void = await new AsyncFunction(...Object.keys(scope), body)(...Object.values(scope));
  return { createLocks, getLocks };
}

async function readOptions(code: string, variables: Variables): Promise<LocksOptions> {
  const { createLocks, getLocks } = await importFile(code, variables);
  getLocks();
  return createLocks.mock.lastCall?.[1];
}

test("the search finds the files", () => {
  expect(FILES.filter(isForRedis).length).toBeGreaterThan(10);
});

describe.for(FILES.filter(isForRedis))("$name", ({ code }) => {
  test("takes its prefix from LOCK_PREFIX, and sets an owner", async () => {
    const options = await readOptions(code, { LOCK_PREFIX: "lock-staging:", VERCEL_TARGET_ENV: "production" });

    expect(options).toMatchObject({ prefix: "lock-staging:", owner: expect.any(String) });
  });

  test.for<Variables>([{}, { LOCK_PREFIX: "" }])("refuses to guess with %j", async (variables) => {
    await expect(readOptions(code, variables)).rejects.toThrow("LOCK_PREFIX");
  });

  // As `echo`, a file from Windows and Docker's --env-file leave them. Such a service would exclude no other.
  test.for(["lock:\n", "lock:\r", '"lock:"'])("refuses the damaged prefix %j", async (LOCK_PREFIX) => {
    await expect(readOptions(code, { LOCK_PREFIX })).rejects.toThrow("LOCK_PREFIX");
  });
});

test.for(FILES.filter((file) => !isForRedis(file)))("$name sets an owner, but no prefix", async ({ code }) => {
  const { prefix, owner } = await readOptions(code, { LOCK_PREFIX: "lock-staging:" });

  expect([prefix, owner]).toEqual([undefined, expect.any(String)]);
});

const DOCSTRING = { name: "docs/api/upstash.md", code: findSample("docs/api/upstash.md", "getLocks") };
const LAZY_FILES = [...FILES.filter(({ code }) => code.includes("getLocks")), DOCSTRING];

test.for(LAZY_FILES)("a build can import $name without any variable", async ({ code }) => {
  const { createLocks } = await importFile(code, { REDIS_URL: "", DATABASE_URL: "" });

  expect(createLocks).not.toHaveBeenCalled();
});

test.for(["development", "test"])("Next.js needs no prefix with NODE_ENV=%s", async (NODE_ENV) => {
  await expect(readOptions(findSample("app/locks.ts", "memory("), { NODE_ENV })).resolves.toBeDefined();
});
