// Checks that every sample, docstring and example gives the locks a client of their own, with the exported options.
import { globSync } from "node:fs";
import * as ts from "typescript/ast";
import { API } from "typescript/sync";
import { afterAll, expect, test } from "vitest";
import { type Block, blocksOf, docstringExamples, type Page, pages, read, root } from "../../support/docs/markdown.ts";

const ADAPTER_WITH_OPTIONS = /^(ioredis|database|mongodb)$/;

/** The options for each function that creates a client. */
const OPTIONS: Record<string, string> = {
  Redis: "clientOptions",
  Cluster: "clientOptions",
  duplicate: "clientOptions",
  Pool: "pgOptions",
  createPool: "mysql2Options",
  MongoClient: "mongoClientOptions",
  createConnection: "mongoClientOptions",
};

const compiler = new API();
afterAll(() => compiler.close());

function parseNodes(code: string): ts.Node[] {
  using parsed = compiler.createSourceFile("/sample.ts", code);
  return nodesIn(parsed.sourceFile);
}

function nodesIn(node: ts.Node): ts.Node[] {
  return [node, ...node.getChildren().flatMap(nodesIn)];
}

/** Returns the code that creates each adapter's client, including the variables that it uses. */
function setupsIn(code: string): string[] {
  const nodes = parseNodes(code);
  const variables = nodes.filter(ts.isVariableDeclaration);

  function expand(node: ts.Node): string {
    const names = nodesIn(node).filter(ts.isIdentifier);
    const earlier = variables.filter(({ end }) => end <= node.pos).reverse();
    const used = names.flatMap(({ text }) => earlier.find(({ name }) => name.getText() === text) ?? []);
    return [node.getText(), ...used.map(expand)].join("\n");
  }

  return nodes
    .filter(ts.isCallExpression)
    .filter((call) => ADAPTER_WITH_OPTIONS.test(call.expression.getText()))
    .flatMap((call) => call.arguments.slice(0, 1).map(expand));
}

function missingOptions(code: string): string[] {
  return setupsIn(code).flatMap((setup) =>
    Object.entries(OPTIONS)
      .filter(([creator, options]) => new RegExp(`\\b${creator}\\(`).test(setup) && !setup.includes(options))
      .map(([, options]) => options),
  );
}

test("every sample, docstring and example gives the locks' client the exported options", () => {
  const files = globSync("examples/**/*.{ts,tsx,js,mjs}", { cwd: root, exclude: ["**/node_modules", "**/.next"] });
  const programs = [
    ...pages()
      .flatMap(blocksOf)
      .filter(({ language }) => /^[jt]sx?$/.test(language)),
    ...docstringExamples(),
    ...files.map((path) => ({ page: path, code: read(path) })),
  ];

  expect(programs.flatMap(({ page, code }) => missingOptions(code).map((name) => `${page}: ${name}`))).toEqual([]);
});

test.each([
  "const redis = new Redis(url); ioredis(redis);",
  "const other = new Redis(url, clientOptions); ioredis(new Cluster(nodes));",
  "const lockClient = redis.duplicate(); ioredis(lockClient);",
  "const config = { max: 2 }; database(new Pool(config));",
  "const pool = createPool({ ...pgOptions, uri }); database(pool);",
  'const mongo = new MongoClient(url); mongodb(mongo.db("app"));',
])("the check finds the missing options in %s", (code) => {
  expect(missingOptions(code)).toHaveLength(1);
});

/** `upstash` is missing, because the locks may share a current @upstash/redis client. */
const ADAPTER = /^(ioredis|nodeRedis|command|database|mongodb)$/;
/** What may follow the name of the locks' client: calls that set it up or close it. */
const LIFECYCLE_CALL = /^\s*\.(?:(?:on|connect|quit|disconnect|destroy|close|end)\(|exec\("PRAGMA )/;
/** D1 has no connection to share, and a guarded batch must use the binding that has the locks. */
const D1_BINDING = "env.DB";
/** Its samples implement an adapter, so their commands are those of the locks. */
const ADAPTER_GUIDE = "docs/internals/writing-an-adapter.md";

/** The clients in an adapter's argument, such as `redis`, `mongo.db("app")` or `(args) => redis.send(args)`. */
function clientsIn(argument: ts.Node): ts.Node[] {
  if (ts.isIdentifier(argument) || ts.isPropertyAccessExpression(argument)) return [argument];

  return nodesIn(argument)
    .filter(ts.isCallExpression)
    .map((call) => call.expression)
    .filter(ts.isPropertyAccessExpression)
    .filter((method) => method.name.text !== "duplicate")
    .map((method) => method.expression);
}

function isReference(node: ts.Node): boolean {
  if (ts.isPropertyAccessExpression(node)) return true;
  if (!ts.isIdentifier(node)) return false;
  if (ts.isShorthandPropertyAssignment(node.parent) || ts.isExportSpecifier(node.parent)) return true;
  if (ts.isImportSpecifier(node.parent)) return true;
  if (isExported(node.parent)) return true;

  return (node.parent as { name?: ts.Node }).name !== node;
}

function isExported(node: ts.Node): boolean {
  return ts.isVariableDeclaration(node) && (ts.getCombinedModifierFlags(node) & ts.ModifierFlags.Export) !== 0;
}

/** The code that uses a client of the locks for something else, or shares it with another module. Compares by name. */
function sharedUses(code: string): string[] {
  const nodes = parseNodes(code);
  const clients = nodes
    .filter(ts.isCallExpression)
    .filter((call) => ADAPTER.test(call.expression.getText()))
    .flatMap((call) => call.arguments.slice(0, 1).flatMap(clientsIn));

  const clientNames = new Set(clients.map((client) => client.getText()));
  clientNames.delete(D1_BINDING);

  return nodes
    .filter(isReference)
    .filter((node) => clientNames.has(node.getText()))
    .filter((node) => !clients.includes(node))
    .filter((node) => !LIFECYCLE_CALL.test(code.slice(node.end)))
    .map((node) => node.parent.getText());
}

/** A page counts as one program, because its later samples continue the earlier ones. */
function programOf(page: Page): Pick<Block, "page" | "code"> {
  const blocks = blocksOf(page).filter(({ language }) => /^[jt]sx?$/.test(language));
  return { page: page.path, code: blocks.map(({ code }) => code).join("\n") };
}

function exampleFiles(extensions: string): Page[] {
  const paths = globSync(`examples/**/*.${extensions}`, { cwd: root, exclude: ["**/node_modules", "**/.next"] });
  return paths.map((path) => ({ path, text: read(path) }));
}

test("no sample, docstring or example uses the locks' client for anything else", () => {
  const programs = [
    ...[...pages(), ...exampleFiles("md")].filter(({ path }) => path !== ADAPTER_GUIDE).map(programOf),
    ...docstringExamples(),
    ...exampleFiles("{ts,tsx,js,mjs}").map(({ path, text }) => ({ page: path, code: text })),
  ];

  expect(programs.flatMap(({ page, code }) => sharedUses(code).map((use) => `${page}: ${use}`))).toEqual([]);
});

test.each([
  "ioredis(redis); redis.get(key);",
  "ioredis(redis); new Worker(name, work, { connection: redis });",
  "nodeRedis(redis); makeReport(redis);",
  "ioredis(redis); const clients = { redis };",
  "export const redis = new Redis(); ioredis(redis);",
  'import { redis } from "./app.ts"; ioredis(redis);',
  "command((args) => Bun.redis.send(args)); Bun.redis.send(other);",
  "database(pool); store.transaction(pool, lease, work);",
  'mongodb(mongo.db("app")); mongo.db("app").collection("orders");',
])("the check finds the shared client in %s", (code) => {
  expect(sharedUses(code)).toHaveLength(1);
});
