import { EXIT_DESCRIPTIONS } from "./exits.ts";

export const EXAMPLES = `
Examples:
  holdfast run deploy -- ./deploy.sh --to production
  holdfast run cron:report --wait 0 --min-hold 30s -- node report.js
  TOKEN=$(holdfast lock invoice:42 30s) && holdfast unlock invoice:42 "$TOKEN"
  holdfast run migrations --database DATABASE_URL --wait 1h -- npm run migrate
  holdfast status --watch --env-file .env
  holdfast doctor
  holdfast dev`;

export const SERVERS_HELP = `
Redis connection, in order of precedence:
  --redis URL (repeat it for a quorum of independent servers)
  REDIS_URL (separate URLs with spaces for a quorum)
  UPSTASH_REDIS_REST_URL and UPSTASH_REDIS_REST_TOKEN
  KV_REST_API_URL and KV_REST_API_TOKEN (set by Vercel)
There is no default. If two variables name different backends, pass one of
their names to --redis.
Use rediss://host:port for TLS, or unix:///path/to/redis.sock for a Unix socket.
For PostgreSQL, MySQL or MongoDB, use --database. It needs a driver in your
project: pg, postgres, mysql2, mongodb or mongoose.
Percent-encode passwords: %40 for @, %2F for /, %23 for #, %3F for ?`;

export const EXIT_CODES_HELP: string = `
Durations: 250ms, 30s, 5m, 1h, 7d, forever. A bare number is milliseconds,
but 1 to 999 need a unit.

Exit codes:
${EXIT_DESCRIPTIONS.map(([code, meaning]) => `  ${code.padEnd(13)}  ${meaning}`).join("\n")}
Otherwise, run exits with COMMAND's exit code or signal.`;

export const DEV_OPTIONS_HELP = `
Global Options:
  --redis <url>         keep the locks in this Redis, and serve other commands
                        too; a URL or the name of a variable that contains it
  --env-file <path>     with --redis: load environment variables from a file
  --timeout <duration>  with --redis: request timeout (default: "5s")
  --json                print JSON, one object per line
  --quiet               print only the variables, warnings and errors`;

/** The help width. An 80-column terminal would wrap longer lines in the middle of a word. */
export const HELP_WIDTH = 80;

export const WAIT_HELP = "maximum wait time; 0 tries once";
export const LIMIT_HELP = "maximum number of concurrent holders";
export const SHARED_HELP = "acquire a shared (read) lock";
export const OWNER_HELP = "owner label shown by status";
export const NO_FENCE_HELP = "do not generate a fencing token";
export const TOKEN_HELP = "the token printed by lock (default: HOLDFAST_TOKEN)";
