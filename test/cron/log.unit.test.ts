// What `schedule` prints without `onError`.
import { AsyncLocalStorage } from "node:async_hooks";
import { exec, execSync } from "node:child_process";
import { expect, onTestFinished, test, vi } from "vitest";
import { schedule } from "../../src/cron.ts";
import { virtualLocks } from "../support/virtual/locks.ts";
import { Fleet } from "./fleet.ts";
import { fail, HOUR, type Job } from "./support.ts";

const HOURLY = { cron: "0 * * * *" };

/** Collects what the rest of this test prints. Another file's retries may still be printing too. */
function captureLog(): string[] {
  const lines: string[] = [];
  const ownLines = new AsyncLocalStorage<string[]>();
  ownLines.enterWith(lines);
  const log = vi.spyOn(console, "error").mockImplementation((line) => ownLines.getStore()?.push(line));
  onTestFinished(() => log.mockRestore());
  return lines;
}

async function logRunOf(job: Job): Promise<string> {
  const lines = captureLog();
  const fleet = new Fleet({ ...HOURLY, onError: undefined });
  fleet.add(job);

  await fleet.advanceTo(1.5 * HOUR);

  expect(lines).toHaveLength(1);
  return lines.join();
}

const logOf = (error: unknown) => logRunOf(() => Promise.reject(error));
const wrap = (cause: unknown) => new Error("no report", { cause });

test.for([
  { handler: "no onError", onError: undefined },
  { handler: "an onError that rejects", onError: () => Promise.reject(new Error("no")) },
])("errors are logged with $handler, even with onEvent", async ({ onError }) => {
  const lines = captureLog();
  const fleet = new Fleet({ ...HOURLY, onError });
  fleet.add(fail);

  await fleet.advanceTo(2.5 * HOUR);

  expect(lines).toEqual(Array(2).fill(expect.stringMatching(/^holdfast: Scheduled job "x" failed: failed at /)));
});

test("every job that fails is logged with its whole name", async () => {
  const lines = captureLog();
  const { clock, locks } = virtualLocks();
  const names = ["s3-backup", "GDPR-export", ...Array.from({ length: 120 }, (_, shop) => `report:${shop}`)];
  for (const name of names) void schedule(locks, name, HOURLY, fail);

  await clock.advance(1.5 * HOUR);
  await clock.runUntilSettled(locks.close());

  expect(lines.map((line) => line.split('"')[1]).sort()).toEqual(names.sort());
});

const withCode = (error: Error, code: string) => Object.assign(error, { code });
const REFUSED = withCode(new AggregateError([new Error("connect to ::1")]), "ECONNREFUSED");

test.for([
  { detail: "code", error: withCode(new Error("no table"), "42P01"), expected: "no table (code 42P01)" },
  { detail: "first attempt", error: REFUSED, expected: "ECONNREFUSED (cause: connect to ::1)" },
  { detail: "cause", error: wrap(new Error('POST /v1/x: no "y"')), expected: '(cause: POST /v1/x: no "y")' },
  { detail: "third cause", error: wrap(wrap(wrap(new Error("deep")))), expected: "(cause: deep)))" },
  { detail: "host", error: new Error("GET https://api.test/v1 gave 429"), expected: "https://api.test/… gave 429" },
])("an error is logged with its $detail, but without its other members", async ({ error, expected }) => {
  const line = await logOf(Object.assign(error, { request: { headers: { authorization: "s3cret" } } }));

  expect(line).toContain(expected);
  expect(line).not.toContain("s3cret");
});

test("the frame is the first one of the application", async () => {
  const frames = [
    "JSON.parse (<anonymous>)",
    "parseBody (node:internal/deps/undici:5:3)",
    "async mainFetch (ext:deno_fetch/26_fetch.js:5:3)",
    "/app/node_modules/pg/lib/client.js:5:3",
    "async countInvoices (file:///app/report.ts:7:9)",
    "async main (file:///app/main.ts:1:1)",
  ];
  const stack = ["Error: no rows", ...frames].join("\n    at ");

  expect(await logOf({ message: "no rows", stack })).toMatch(/no rows at async countInvoices \(\S+report.ts:7:9\)$/);
});

test.for([
  "connect to postgres://app:s3cret@db/app failed",
  "request to https://api.test?key=s3cret failed",
  "Request failed with status code 404: POST https://hooks.test/services/T0/s3cret",
  "GET /v1/rates?page=2&api_key=s3cret returned 429",
  "request to https://api.test/verify?email=ann@shop.test&api_key=s3cret failed",
  '[GET] "https://api.test/search?q=two words&key=s3cret": 401 Unauthorized',
  "cannot connect to sqlserver://db:1433;user=sa;pwd=s3cret",
  "cannot connect with host=db password=s3cret",
  "Command's stdout was larger than 100000000 characters: mysqldump -ps3cret app",
  "Command failed: PGPASSWORD=s3cret pg_dump app\npg_dump: connection refused",
  "Command failed with exit code 2: mysqldump -ps3cret app",
  "Command timed out after 5000 milliseconds: mysqldump -ps3cret app",
  "Failed query: insert into sessions values ($1, $2)\nparams: 7,\ns3cret",
  'cannot sync: "Failed query: select $1\\nparams: s3cret"',
  `Unexpected token 'k', "key=s3cret" is not valid JSON`,
  "The argument 'path' must be a string without null bytes. Received 's3cret'",
  "Invalid URL: 'sk_s3cret'",
  'Invalid header value: "s3cret"',
  'Invalid header name: "Authorization: Basic s3cret"',
  "Fetch API cannot load: key:s3cret",
  "Header 'x-api-key' has invalid value: 's3cret'",
])("the secret is cut from a message and from a cause: %j", async (message) => {
  const line = await logOf(new Error(message, { cause: new Error(message) }));

  expect(line).toContain(`(cause: ${message.slice(0, 10)}`);
  expect(line).not.toContain("s3cret");
});

test("a command of several lines is cut, and its output stays", async () => {
  const line = await logRunOf(() => execSync("true\nPASSWORD=s3cret\necho refused >&2; exit 1", { stdio: "pipe" }));

  expect(line).toContain("Command failed: … refused");
  expect(line).not.toContain("s3cret");
});

test("a command of several lines is also cut if its error has no stderr", async () => {
  const error = await new Promise((resolve) => exec("true\nKEY=s3cret\necho refused >&2; exit 1", resolve));

  const line = await logOf(wrap(error));

  expect(line).toContain("Command failed: … refused");
  expect(line).not.toContain("s3cret");
});

test("the header that node-fetch 2 rejects is cut", async () => {
  const line = await logOf(wrap(new TypeError("s3cret\n is not a legal HTTP header value")));

  expect(line).toContain("(cause: … is not a legal HTTP header value)");
});

// With quadratic work, this would not end.
test("a command's output of many lines is logged", async () => {
  const stderr = "row skipped\n".repeat(300_000);

  expect(await logOf(Object.assign(new Error(stderr), { stderr }))).toContain("failed: row skipped");
});

test.for([
  { mistake: "a login in its URL", url: "http://user:s3cret@127.0.0.1/" },
  { mistake: "a space in its password", url: "http://user:my s3cret word@127.0.0.1/" },
  { mistake: "a key in place of its URL", url: "sk_s3cret" },
  { mistake: "no base URL", url: "undefined/hooks/s3cret?key=s3cret" },
  { mistake: "a line break in a header", url: "http://127.0.0.1/", key: 'Basic s3cret\n"s3cret' },
])("the secret is cut from a request with $mistake", async ({ url, key = "" }) => {
  const error = await Promise.try(() => new Request(url, { headers: { "x-api-key": key } })).catch(wrap);

  const line = await logOf(error);

  expect(line).toMatch(/\(cause: .*(URL|Headers)/);
  expect(line).not.toContain("s3cret");
});

test("a long message does not crowd out its cause, and a cycle ends", async () => {
  const error = new Error("no ".repeat(1_000_000), { cause: new Error("reason") });
  Object.assign(error.cause as Error, { cause: error });

  const line = await logOf(error);

  expect(line).toContain("(cause: reason");
  expect(line.length).toBeLessThan(5000);
});

test.for([Object.create(null), {}, undefined, Symbol("no")])("throwing %o still logs a line", async (thrown) => {
  expect(await logOf(thrown)).toMatch(/failed: \w/);
});

test.for(["400 Invalid value: 'weekly'", "invalid value: weekly", "Missing params: shopId"])(
  "an ordinary reason stays: %j",
  async (message) => {
    expect(await logOf(new Error(message))).toContain(message);
  },
);

test("a long message keeps its start and its end, but not a secret that began in between", async () => {
  const message = `backup: ${"copied ".repeat(500)}to https://files.test/${"s3cret".repeat(100)} with no space left`;

  expect(await logOf(new Error(message))).toMatch(/backup: copied .* … .*files.test\/… with no space left/);
});

test("a line of the message is not taken for the frame", async () => {
  const line = await logOf(new Error("no database\n  at postgres://app:s3cret@db:5432:1"));

  expect(line).not.toContain("s3cret");
  expect(line).toContain("log.unit.test.ts");
});

test.for([
  { line: "https://cdn.test/a.js?key=s3cret:1:2", edit: (message: string) => `sync failed: ${message}` },
  { line: "postgres://app:s3cret@db:5432:1", edit: () => "sync failed" },
])("$line is not taken for the frame after the job has edited the message", async ({ line, edit }) => {
  const error = new Error(`no database\n  at ${line}`);
  error.stack = `${error.stack}`;
  error.message = edit(error.message);

  const logged = await logOf(error);

  expect(logged).not.toContain("s3cret");
  expect(logged).toContain("log.unit.test.ts");
});

test("an error that cannot be converted to text is still logged", async () => {
  expect(await logOf({ message: "Command failed: sync\n", stderr: Object.create(null) })).toContain("unreadable");
});

const ROW = `{
  data: {
    token: "s3cret",
    lastError: "Invalid \`a()\` invocation:\\n\\nERR, command was: x",
+   shopName: String
  }
}`;
const HEADING = "\nInvalid `prisma.login.create()` invocation";
const SOURCE = " in\n/app/save.ts:9:3\n\n  7 }\n  8 \n→ 9 await prisma.login.create(";
const REASON = "Argument `shopName` is missing.";
const paint = (text: string) => `\u001b[31m${text}\u001b[39m`;

test.for([
  { form: "no source lines", message: `${HEADING}:\n\n${ROW}\n\n${REASON}` },
  { form: "source lines", message: `${HEADING}${SOURCE}${ROW})\n\n${REASON}` },
  { form: "colors", message: `${HEADING}${SOURCE}${ROW})\n\n${REASON}`.split("\n").map(paint).join("\n") },
  { form: "the job's prefix", message: `Could not save: ${HEADING}:\n\n${ROW}\n\n${REASON}` },
])("the row is cut from Prisma's validation error with $form", async ({ message }) => {
  const line = await logOf(wrap(new Error(message)));

  expect(line).toContain(`prisma.login.create()\` invocation: … ${REASON}`);
  expect(line).not.toContain("s3cret");
});

test("the row is also cut from a command's output", async () => {
  const stderr = Buffer.from(`${HEADING}:\n\n${ROW}\n\n${REASON}`);

  const line = await logOf(Object.assign(new Error("Command failed: node seed.js\n"), { stderr }));

  expect(line).toContain(REASON);
  expect(line).not.toContain("s3cret");
});

test("Prisma's other errors keep all of their reason", async () => {
  const message = `${HEADING}${SOURCE}\nCan't reach database server\n\nPlease make sure that it is running.`;

  expect(await logOf(new Error(message))).toContain("Can't reach database server Please make sure");
});

// With quadratic work, these would not end.
test.for([`${HEADING}:\n`, "Failed query: ", "Header "])("a message that repeats %j is logged", async (text) => {
  expect(await logOf(new Error(`${text.repeat(100_000)}no more`))).toContain("no more");
});

test("the secrets are cut from a row and a query of many megabytes", async () => {
  const filler = "x, ".repeat(4_000_000);
  const query = new Error(`Failed query: ${filler}\nparams: s3cret`);

  const line = await logOf(new Error(`${HEADING}:\n\n{\n${filler}"s3cret"\n}\n\n${REASON}`, { cause: query }));

  expect(line).not.toContain("s3cret");
});
