import { readFileSync } from "node:fs";
import { Command, CommanderError, Option } from "commander";
import { DISTINCT_OFFSET, EXIT, EXIT_DESCRIPTIONS, type Exit, usage } from "./exits.ts";
import { createOutput, redactUrls } from "./output.ts";
import type { GlobalOptions } from "./session.ts";

const EXAMPLES = `
Examples:
  holdfast run deploy -- ./deploy.sh --to production
  holdfast run cron:report --wait 0 --min-hold 50s -- node report.js
  KEY=$(holdfast lock invoice:42 30000) && holdfast unlock invoice:42 "$KEY"
  holdfast run migrations --database DATABASE_URL --wait 1h -- npm run migrate
  holdfast status --watch
  holdfast doctor`;

const SERVERS = `
Which Redis, in this order:
  --redis URL, several times for a quorum of independent servers
  REDIS_URL, several addresses with spaces between them for a quorum
  UPSTASH_REDIS_REST_URL and UPSTASH_REDIS_REST_TOKEN
  KV_REST_API_URL and KV_REST_API_TOKEN, which Vercel sets
  redis://127.0.0.1:6379
With TLS: rediss://host:port. A Unix socket: unix:///path/to/redis.sock
PostgreSQL instead: --database, with the package pg or postgres of your project
In a password write %40 for @, %2F for /, %23 for #, %3F for ?`;

const CODES = `
Durations: 250ms, 30s, 5m, 1h, forever; digits alone are milliseconds.

Exit codes:
${EXIT_DESCRIPTIONS.map(([code, meaning]) => `  ${code.padEnd(13)}  ${meaning}`).join("\n")}
Otherwise run ends as COMMAND did: with its exit code, or by its signal.`;

/** The help width. An 80-column terminal would wrap longer lines in the middle of a word. */
const WIDTH = 80;

const WAIT = "how long to wait for it; 0 tries once";
const LIMIT = "let so many hold the lock at once";
const SHARED = "share the lock with all who say --shared";
const OWNER = "the label that status shows";
const NO_FENCE = "create no fencing token";
const KEY = "the key that lock printed (default: HOLDFAST_TOKEN)";

/** Defines the CLI. Each subcommand calls `end` with how the process should exit. */
export function createProgram(args: readonly string[], end: (exit: Exit) => void): Command {
  const program = new Command("holdfast")
    .description("Distributed locks over Redis or PostgreSQL, from the command line.")
    .version(versionOf(), "-V, --version", "print the version")
    .addOption(
      new Option("--redis <url>", "redis://… or https://… of Upstash").argParser(collect).default([], "REDIS_URL"),
    )
    .option("--database <url>", "postgres://…, or the name of a variable that has it", collect)
    .option("--table <name>", "the table in that database (default: holdfast.locks)")
    .option("--prefix <text>", "what the key of each lock begins with", "lock:")
    .option("--timeout <duration>", "how long the server's answer may take", "5s")
    .option("--json", "print JSON, one object a line")
    .option("--quiet", "print only keys and errors")
    .configureHelp({
      showGlobalOptions: true,
      helpWidth: WIDTH,
      subcommandTerm: (command) => command.name(),
    })
    .configureOutput({ outputError: (text, write) => write(redactUrls(text.replace(/^error: /, "holdfast: "))) })
    .showHelpAfterError("(see holdfast --help)")
    .helpCommand("help [command]", "print the help of a command")
    .helpOption("-h, --help", "print this help")
    .addHelpText("after", `${EXAMPLES}\n${SERVERS}\n${CODES}`)
    .exitOverride();
  const common = () => program.opts<GlobalOptions>();

  program
    .command("run")
    .description("run a command while holding a lock")
    .usage("[options] NAME -- COMMAND [ARGUMENT…]")
    .argument("<name>", "the name of the lock")
    .argument("<command...>", "the command to run, after --")
    .option("--ttl <duration>", "how long the lock outlives run if that dies", "30s")
    .option("--wait <duration>", WAIT, "10s")
    .option("--limit <number>", LIMIT)
    .option("--shared", SHARED)
    .option(
      "--grace <duration>",
      "time from TERM to KILL when the lock is lost (default: 5s, or a quarter of a ttl below 20s)",
    )
    .option("--max-hold <duration>", "end COMMAND after this time", "forever")
    .option("--min-hold <duration>", "keep the lock so long, even if COMMAND ends sooner", "0")
    .option("--owner <text>", `${OWNER} (default: host:pid)`)
    .option("--no-fence", NO_FENCE)
    .option("--foreground", "leave COMMAND in this process group, as on a terminal")
    .option(
      "--distinct-codes",
      `exit with ${1 + DISTINCT_OFFSET}, ${2 + DISTINCT_OFFSET}, ${3 + DISTINCT_OFFSET} instead of 1, 2, 3, which COMMAND may use itself`,
    )
    .action(async (name, command, options) => {
      const { run } = await import("./run/run.ts");
      end(await run(common(), name, afterDashes(args, name, command), options));
    });

  program
    .command("lock")
    .aliases(["acquire"])
    .description("take a lock and print its key, for extend and unlock")
    .argument("<name>", "the name of the lock")
    .argument("[ms]", "how long it lasts, in milliseconds", "30s")
    .option("--wait <duration>", WAIT, "10s")
    .option("--limit <number>", LIMIT)
    .option("--shared", SHARED)
    .option("--owner <text>", `${OWNER}; a part of the key`)
    .option("--no-fence", NO_FENCE)
    .action(async (name, ms, options) => {
      const { lock } = await import("./lock.ts");
      end(await lock(common(), name, ms, options));
    });

  program
    .command("extend")
    .aliases(["renew"])
    .description("make a lock last longer; never shortens it")
    .argument("<name>", "the name of the lock")
    .argument("[key]", KEY)
    .argument("[ms]", "how long it lasts from now, in milliseconds", "30s")
    .action(async (name, key, ms, _, { args: given }) => {
      const { extend } = await import("./unlock.ts");
      // Tokens never start with a digit, so this is `extend NAME MS` with the token in HOLDFAST_TOKEN.
      const isTime = given.length === 2 && /^\d/.test(key);
      end(await (isTime ? extend(common(), name, undefined, key) : extend(common(), name, key, ms)));
    });

  program
    .command("unlock")
    .aliases(["release"])
    .description("give a lock back")
    .argument("<name>", "the name of the lock")
    .argument("[key]", KEY)
    .action(async (name, key) => {
      const { unlock } = await import("./unlock.ts");
      end(await unlock(common(), name, key));
    });

  program
    .command("status")
    .aliases(["list", "ls"])
    .description("show who holds which locks")
    .argument(
      "[names...]",
      "the names of locks (default: all under the prefix);\nthe exit code is 1 unless all of them are held",
    )
    .option("--watch [interval]", "show it again after each interval, 1s if none is given")
    .action(async (names, options) => {
      const { status } = await import("./status.ts");
      end(await status(common(), names, options));
    });

  program
    .command("reset")
    .aliases(["free", "kill"])
    .description("free locks, whoever holds them; asks first")
    .argument("[names...]", "the names of locks")
    .option("--all", "free all locks under the prefix")
    .option("--yes", "do not ask")
    .action(async (names, options) => {
      const { reset } = await import("./reset.ts");
      end(await reset(common(), names, options));
    });

  program
    .command("doctor")
    .description("check whether this Redis can keep locks")
    .addOption(new Option("--ttl <duration>", "the ttl that your program uses").default("30s"))
    .action(async (options) => {
      const { doctor } = await import("./doctor/doctor.ts");
      end(await doctor(common(), options));
    });

  for (const command of program.commands)
    command.copyInheritedSettings(program).helpOption("-h, --help", "print this help");
  return program;
}

export async function main(args: string[]): Promise<Exit> {
  let exit: Exit = { code: EXIT.usage };
  try {
    const program = createProgram(args, (how) => {
      exit = how;
    });
    await program.parseAsync(args, { from: "user" });
  } catch (error) {
    if (error instanceof CommanderError) exit = { code: error.exitCode === 0 ? EXIT.done : EXIT.usage };
    else {
      const { code = EXIT.bug, message } = error as Error & { code?: number };
      createOutput({ json: args.includes("--json") }).error(message, code);
      exit = { code };
    }
  }
  return distinct(args) && exit.code >= EXIT.refused && exit.code <= EXIT.unreachable && !exit.passed
    ? { code: exit.code + DISTINCT_OFFSET }
    : exit;
}

function distinct(args: readonly string[]): boolean {
  const dashes = args.indexOf("--");
  return args.slice(0, dashes < 0 ? undefined : dashes).includes("--distinct-codes");
}

/**
 * Returns the arguments after `--`. The separator is required, because otherwise COMMAND's options would be parsed as
 * holdfast's.
 */
function afterDashes(args: readonly string[], name: string, command: readonly string[]): string[] {
  const dashes = args.indexOf("--");
  const rest = dashes < 0 ? [] : args.slice(dashes + 1);
  // A lock name that starts with a dash needs its own `--`. It then appears in `rest`, but is not part of COMMAND.
  const own = rest.length > command.length && rest[0] === name && rest[1] === "--" ? rest.slice(2) : rest;
  if (own.length === 0 || own.length > command.length || (own === rest && own.length !== command.length)) {
    throw usage("write -- before COMMAND: holdfast run NAME -- COMMAND [ARGUMENT…]");
  }
  if (own[0] === "") throw usage("COMMAND is empty.");
  return own;
}

function collect(value: string, before: string[] = []): string[] {
  return [...before, value];
}

function versionOf(): string {
  const manifest = new URL(import.meta.url.endsWith(".ts") ? "../package.json" : "../../package.json", import.meta.url);
  return JSON.parse(readFileSync(manifest, "utf8")).version;
}
