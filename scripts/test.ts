// `npm test` runs each check and suite, even after one fails, and prints the totals on the last line. By default it
// needs only Node.js. `npm test -- test/core/hold` runs a folder or a file, `npm test -- sql cli` runs those areas of
// test/areas.ts, and `--all` runs every area. `npm run test:long` adds `--long`. The arguments from the first option on
// are passed to vitest: `npm test -- sql -t "name of a test"`.
import { spawn } from "node:child_process";
import { existsSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { getPriority, setPriority, tmpdir } from "node:os";
import { dirname, join, relative, resolve } from "node:path";
import type { JsonTestResults } from "vitest/node";
import { AREAS, findAreasAt, isQuickFile } from "../test/areas.ts";
import { SEED_RANGES } from "../test/protocol/simulation/seed-ranges.ts";
import { missingPrograms } from "../test/support/install/prerequisites.ts";
import { shareRedis } from "../test/support/servers/redis.ts";
import { assertUndisturbed } from "../test/support/servers/shared-guard.ts";

interface Counts {
  passed: number;
  failed: number;
  notes?: string[];
}

/** A step runs one file with Node.js. */
interface Step {
  name: string;
  /** The file, which is in node_modules unless it starts with `./`, and its arguments. */
  run: [file: string, ...args: string[]];
  /** The step runs only with this area. */
  area?: string;
  /** The name of a step that must succeed first. */
  needs?: string;
  /** The step waits for this promise. */
  after?: Promise<unknown>;
  /** Added to its environment. */
  variables?: Record<string, string>;
  /** The option that makes it write its `Counts` to a file. Without one, it counts as one test. */
  report?: string;
  /** Converts a report in Vitest's format. */
  read?: (report: JsonTestResults) => Counts;
  /** Whether its output is streamed. */
  shown?: boolean;
  /** Whether its output is printed even if it succeeds. */
  print?: boolean;
  /** Whether its tests depend on a real clock. The other steps get a lower priority. */
  timed?: boolean;
}

interface Exit {
  ok: boolean;
  reason: string;
  output: string;
  seconds: number;
}

const root = dirname(import.meta.dirname);
const args = process.argv.slice(2);
const long = args.includes("--long");
const words = args.filter((arg) => arg !== "--long" && arg !== "--all");
const firstOption = words.findIndex((word) => word.startsWith("-"));
const vitestArgs = firstOption < 0 ? [] : words.splice(firstOption);
const isEverything = words.length === 0 && (long || args.includes("--all"));
/** The areas that run whole, with their other checks. */
const wholeAreas = isEverything ? Object.keys(AREAS) : words.filter((word) => Object.hasOwn(AREAS, word));
const paths = words.filter((word) => !Object.hasOwn(AREAS, word)).map(parsePath);
/** The short run has only unit and smoke tests: the named files, or else all of them. */
const short = wholeAreas.length === 0 && !long && paths.every(isQuickFile);
/** The areas whose needs this run installs. */
const areas = short ? [] : [...new Set([...wholeAreas, ...paths.flatMap(findAreasAt)])];
/** Whether this is `npm test` without a path or an area. */
const isBare = short && paths.length === 0;
const hasCoverage = vitestArgs.includes("--coverage");
const scratch = mkdtempSync(join(tmpdir(), "holdfast-test-"));
// Hundreds of processes run the same sources, so they share a compile cache.
const env: NodeJS.ProcessEnv = {
  ...process.env,
  NODE_COMPILE_CACHE: join(scratch, "compiled"),
  HOLDFAST_LONG: long ? "1" : "",
  HOLDFAST_SHORT: short ? "1" : "",
};

/** Returns the path from the root. Like vitest, it accepts a line number after a file's name. */
function parsePath(word: string): string {
  const path = relative(root, resolve(root, word));
  const exists = existsSync(join(root, path.replace(/:\d+$/, "")));
  if (exists && findAreasAt(path).length > 0) return path;

  const names = Object.keys(AREAS).join(", ");
  console.log(`There are no tests at "${word}". Name a test folder, such as test/core/hold, or an area: ${names}.`);
  process.exit(1);
}

const neededPrograms = [...new Set(areas.flatMap((area) => AREAS[area]?.programs ?? []))];
const neededPackages = [...new Set(areas.flatMap((area) => AREAS[area]?.packages ?? []))];
const wholeFolders = wholeAreas.flatMap((area) => AREAS[area]?.folders ?? []);
/** vitest runs the files whose path contains one of these. */
const filters = [...paths, ...wholeFolders.map((folder) => `test/${folder}/`)];

const build: Step = { name: "build", run: ["tsup/dist/cli-default.js", "--silent"] };
const vitest: Step = {
  name: "vitest",
  run: [
    "vitest/vitest.mjs",
    "run",
    `--reporter=${isBare ? "minimal" : "default"}`,
    "--reporter=json",
    ...filters,
    ...vitestArgs,
  ],
  report: "--outputFile.json",
  read: readVitest,
  needs: "build",
  shown: !isBare,
  timed: true,
};
const simulation = (name: string, ...args: string[]): Step => ({
  name: `simulation, ${name}`,
  area: "core",
  run: ["./test/protocol/simulation/main.ts", "--quiet", ...args],
  report: "--report",
});
const extra = (file: string) => `./test/node_modules/${file}`;
const SOURCE_FOLDERS = ["src", "adapters", "cli", "test", "demo", "bench", "scripts"];
const attw = ["--pack", ".", "--no-emoji", "--no-definitely-typed"];

const lint: Step = {
  name: "lint",
  area: "lint",
  run: ["@biomejs/biome/bin/biome", "check", "--error-on-warnings", "--max-diagnostics=none", "."],
};
const imports: Step = {
  name: "imports",
  area: "lint",
  run: [extra("dependency-cruiser/bin/dependency-cruiser.mjs"), ...SOURCE_FOLDERS],
};
const size: Step = { name: "size", area: "package", run: ["./scripts/size.ts"], needs: "build", print: !short };
const libraryTypes: Step = {
  name: "types, library",
  area: "lint",
  run: ["typescript/bin/tsc", "--project", "tsconfig.source.json"],
};
const SHORT_CHECKS: Step[] = [
  lint,
  libraryTypes,
  { name: "types, CLI", run: ["typescript/bin/tsc", "--project", "tsconfig.cli.json"] },
  size,
];
const CHECKS: Step[] = [
  libraryTypes,
  { name: "types", area: "lint", run: ["typescript/bin/tsc", "--noEmit", "--singleThreaded"] },
  lint,
  imports,
  { name: "simulation", area: "core", run: ["./test/protocol/simulation/short.ts"], report: "--report" },
  { name: "package, publint", area: "package", run: [extra("publint/src/cli.js"), "--strict"], needs: "build" },
  {
    name: "package, attw",
    area: "package",
    run: ["./test/package/npm/node_modules/@arethetypeswrong/cli/dist/index.js", ...attw],
    needs: "build",
  },
  size,
];
const TIMED: Step[] = [
  {
    name: "runtimes",
    area: "package",
    run: ["./test/package/runtimes/run.ts"],
    report: "--json",
    needs: "build",
    print: true,
    timed: true,
  },
  vitest,
];
const LONG: Step[] = [
  vitest,
  { ...vitest, name: "vitest, with pauses", variables: { HOLDFAST_LONG: "", PAUSE_EVERY_MS: "700" } },
  ...SEED_RANGES.map(({ name, from, seeds, stores }) =>
    simulation(name, `--stores=${stores}`, `--from=${from}`, `--seeds=${seeds}`),
  ),
  simulation("assumptions kept", "--seeds", "100000", "--regime", "kept"),
  simulation("assumptions broken", "--seeds", "100000", "--regime", "broken"),
  simulation("contended", "--seeds", "100000", "--contended"),
  simulation("several holders", "--seeds", "100000", "--sharing"),
  simulation("quorum", "--seeds", "100000", "--stores", "3,5"),
  simulation("maxOutage", "--from", "1000000", "--seeds", "14000"),
  simulation("maxOutage on a quorum", "--from", "1100000", "--seeds", "6000", "--stores", "3,5"),
  simulation("leaders", "--from", "2000000", "--seeds", "14000"),
  simulation("leaders on a quorum", "--from", "2100000", "--seeds", "6000", "--stores", "3,5"),
  simulation("long lists of names", "--from", "3000000", "--seeds", "6000"),
  simulation("Workers", "--from", "5000000", "--seeds", "3000"),
  simulation("local holders", "--contended", "--from", "6000000", "--seeds", "6000"),
  simulation("weights", "--sharing", "--from", "7000000", "--seeds", "6000"),
  simulation("loops", "--from", "8000000", "--seeds", "6000"),
  { name: "soak, in which nothing grows", area: "redis", run: ["./test/protocol/soak/main.ts", "120"] },
];

/** The duration in seconds of each step and each vitest file, by name. */
const times = { parts: new Map<string, number>(), files: new Map<string, number>() };

function printSlowest(kind: keyof typeof times, count: number): void {
  const slowest = [...times[kind]].sort(([, one], [, other]) => other - one).slice(0, count);
  if (slowest.length > 0) console.log(`slowest ${kind}:`);
  for (const [name, seconds] of slowest) console.log(`${seconds.toFixed(0).padStart(6)} s  ${name}`);
}

function readVitest(report: JsonTestResults): Counts {
  for (const { name, startTime, endTime } of report.testResults)
    times.files.set(relative(root, name), (endTime - startTime) / 1000);
  const passed = report.numPassedTests;
  const notes = report.testResults.flatMap((file) =>
    file.assertionResults
      .filter((test) => test.status === "failed")
      .map((test) => `${test.fullName} (${file.name}): ${test.failureMessages?.[0]?.split("\n")[0]}`),
  );
  let failed = report.numFailedTests;
  // If a file fails without a failing test, it could not be collected or one of its hooks threw.
  for (const file of report.testResults) {
    if (file.status === "failed" && !file.assertionResults.some((test) => test.status === "failed")) {
      failed += 1;
      notes.push(`failed outside its tests: ${file.name}`);
    }
  }
  const unfinished = report.testResults.flatMap((file) =>
    file.assertionResults
      .filter((test) => test.status !== "passed" && test.status !== "failed")
      .map((test) => `${test.status}, which counts as failed: ${test.fullName} (${file.name})`),
  );
  // vitest reports tests that the arguments filter out as skipped, which is not a failure here.
  if (args.some((arg) => /^(-t|--testNamePattern|--test-name-pattern|--tags)|:\d+$/.test(arg))) {
    if (unfinished.length > 0) notes.push(`tests left out by the arguments: ${unfinished.length}`);
  } else {
    failed += unfinished.length;
    notes.push(...unfinished);
  }
  return { passed, failed, notes };
}

const total = { passed: 0, failed: 0 };
const stopped = new AbortController();
process.once("SIGTERM", () => {
  stopped.abort();
  rmSync(scratch, { recursive: true, force: true });
  process.exit(1);
});
const ended = new Map<string, boolean>();

function count({ name, report, read }: Step, { ok, reason }: Exit): Counts {
  if (!report) return { passed: Number(ok), failed: Number(!ok) };
  const file = join(scratch, name);
  if (!existsSync(file)) return { passed: 0, failed: 1, notes: [`it wrote no report: ${reason}`] };
  const written = JSON.parse(readFileSync(file, "utf8"));
  const { passed, failed, notes = [] }: Counts = read ? read(written) : written;
  if (passed + failed === 0) return { passed, failed: 1, notes: ["no test was run"] };
  if (failed > 0 || ok) return { passed, failed, notes };
  return { passed, failed: 1, notes: [...notes, `it failed outside its tests, by an unhandled error: ${reason}`] };
}

async function run(step: Step): Promise<void> {
  await step.after;
  const isBlocked = step.needs !== undefined && !ended.get(step.needs);
  const exit = isBlocked
    ? { ok: false, reason: `needs ${step.needs}, which failed`, output: "", seconds: 0 }
    : await execute(step);
  ended.set(step.name, exit.ok);
  times.parts.set(step.name, exit.seconds);
  const { passed, failed, notes = [] } = count(step, exit);
  total.passed += passed;
  total.failed += failed;
  const time = `${exit.seconds.toFixed(0)} s`;
  const counts = step.report ? `  ${passed} passed, ${failed} failed` : failed ? `  ${exit.reason}` : "";
  console.log(`${failed ? "FAIL" : "ok  "} ${step.name.padEnd(30)} ${time.padStart(6)}${counts}`);
  if (exit.output && (step.print || failed)) console.log(exit.output.trimEnd());
  for (const note of notes) console.log(`     ${note}`);
}

function execute({ name, run: [file, ...args], report, shown, timed, variables }: Step): Promise<Exit> {
  const path = file.startsWith("./") ? file : join("node_modules", file);
  const started = performance.now();
  return new Promise((resolve) => {
    const options = report ? [`${report}=${join(scratch, name)}`] : [];
    const minutes = long ? 300 : 45;
    const child = spawn(process.execPath, [path, ...args, ...options], {
      cwd: root,
      env: { ...env, ...variables },
      stdio: ["ignore", "pipe", "pipe"],
      timeout: minutes * 60_000,
      signal: stopped.signal,
    });
    if (!timed && child.pid) setPriority(child.pid, Math.min(getPriority() + 3, 19));
    let output = "";
    for (const stream of [child.stdout, child.stderr]) {
      stream.setEncoding("utf8").on("data", (text) => {
        if (shown) process.stdout.write(text);
        else output += text;
      });
    }
    child.on("error", (error) => {
      output += error.message;
    });
    child.on("close", (code, signal) => {
      const seconds = (performance.now() - started) / 1000;
      const late = seconds >= minutes * 60;
      const reason = late ? `stopped after ${minutes} minutes` : signal ? `ended by ${signal}` : `exit code ${code}`;
      resolve({ ok: code === 0, reason, output, seconds });
    });
  });
}

/** Runs `atOnce` steps at a time, in the order of the list. A step waits for the step that it needs. */
async function runAll(steps: Step[], atOnce: number): Promise<void> {
  const waiting = [...steps];
  const running = new Set<Promise<void>>();
  while (waiting.length + running.size > 0) {
    const isReady = ({ needs }: Step) => !needs || ended.has(needs);
    const step = running.size < atOnce ? waiting.find(isReady) : undefined;
    if (step) {
      waiting.splice(waiting.indexOf(step), 1);
      const task: Promise<void> = run(step).finally(() => running.delete(task));
      running.add(task);
    } else if (running.size > 0) {
      await Promise.race(running);
    } else {
      throw new Error(`no step is called ${waiting[0]?.needs}`);
    }
  }
}

/** Resolves to a Redis that later steps find at REDIS_URL, or to the reason why there is none. */
async function startSharedRedis() {
  try {
    const redis = await shareRedis();
    env.REDIS_URL = redis.url;
    return redis;
  } catch (error) {
    return error as Error;
  }
}

/** Runs what needs only the root's packages, on a real Redis if there is one. Returns what was left out. */
async function runShort(): Promise<string> {
  const rest = "To test more, name a folder, as in npm test -- test/core, or run npm test -- --all.";

  // The first run may have to download Redis, so the other steps do not wait for it.
  const redisStarted = startSharedRedis();
  // Vitest would otherwise save the token for its UI in ~/.local/share.
  const variables = { XDG_DATA_HOME: join(scratch, "data") };
  const tests = { ...vitest, variables, print: isBare && hasCoverage, after: redisStarted };
  await runAll([build, tests, ...(isBare ? SHORT_CHECKS : [])], 2);

  const redis = await redisStarted;
  if (redis instanceof Error) {
    return `Not tested: the Lua scripts, ioredis, node-redis and Upstash REST. ${redis.message}\n${rest}`;
  }

  // vitest got this server through REDIS_URL, so it has not checked it.
  if (redis.ours) {
    await assertUndisturbed([redis.url]).catch((error) => {
      total.failed += 1;
      console.log(`FAIL ${error.message}`);
    });
  }
  await redis.stop();
  return rest;
}

function isChosen(step: Step): boolean {
  if (step.run === vitest.run) return filters.length > 0;
  return wholeAreas.some((area) => area === step.area);
}

async function runAreas(): Promise<void> {
  if (process.platform !== "linux" && areas.includes("cli"))
    console.log("The CLI tests will fail here, because they need Linux.");
  const missing = await missingPrograms(neededPrograms);
  if (missing && !missing.canInstall) {
    console.log(missing.advice);
    total.failed = 1;
    return;
  }
  const preparation: Step[] = [
    { name: "servers", run: ["./scripts/install-servers.ts", ...neededPrograms], shown: true },
    { name: "packages", run: ["./scripts/setup.ts", ...neededPackages] },
  ];
  await runAll([...preparation, build], 3);
  // The preparation is not a test.
  const prepared = preparation.filter(({ name }) => ended.get(name)).length;
  total.passed -= prepared;
  if (prepared < preparation.length) return;
  if (!long) await runAll(CHECKS.filter(isChosen), 2);
  // One at a time, because a starved test on a real clock can fail.
  await runAll((long ? LONG.map((step) => ({ ...step, shown: true })) : TIMED).filter(isChosen), 1);
  if (wholeAreas.length === 0) return;

  printSlowest("parts", 4);
  printSlowest("files", 10);
}

if (short) console.log(await runShort());
else await runAreas();
rmSync(scratch, { recursive: true });
if (hasCoverage) console.log("The coverage report is in coverage/index.html.");
console.log(`${total.passed} passed, ${total.failed} failed`);
process.exitCode = total.failed > 0 ? 1 : 0;
