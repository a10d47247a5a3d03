/** Holds every sample and example to the rule that the locks' client gets the options that its adapter exports. */
import { globSync } from "node:fs";
import ts from "typescript";
import { expect, test } from "vitest";
import { blocksOf, docstringExamples, pages, read, root } from "../../support/docs/markdown.ts";

const ADAPTER = /^(ioredis|database|mongodb)$/;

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

function nodesIn(node: ts.Node): ts.Node[] {
  return [node, ...node.getChildren().flatMap(nodesIn)];
}

/** Returns the code that creates each adapter's client, including the variables that it uses. */
function setupsIn(code: string): string[] {
  const nodes = nodesIn(ts.createSourceFile("sample.ts", code, ts.ScriptTarget.Latest, true));
  const variables = nodes.filter(ts.isVariableDeclaration);

  function expand(node: ts.Node): string {
    const names = nodesIn(node).filter(ts.isIdentifier);
    const earlier = variables.filter(({ end }) => end <= node.pos).reverse();
    const used = names.flatMap(({ text }) => earlier.find(({ name }) => name.getText() === text) ?? []);
    return [node.getText(), ...used.map(expand)].join("\n");
  }

  return nodes
    .filter(ts.isCallExpression)
    .filter((call) => ADAPTER.test(call.expression.getText()))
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
