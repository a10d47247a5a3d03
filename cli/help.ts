import { EXIT_DESCRIPTIONS } from "./exits.ts";

export const EXAMPLES = `
Examples:
  holdfast run deploy -- ./deploy.sh --to production
  holdfast run report --cron "0 3 * * *" -- sh job.sh
  TOKEN=$(holdfast lock invoice:42 30s) && holdfast unlock invoice:42 "$TOKEN"
  holdfast run migrations --database DATABASE_URL --wait 1h -- npm run migrate
  holdfast status --watch --env-file .env --prefix lock-staging:
  holdfast job report --cron "0 3 * * *" --prefix lock-staging:
  holdfast doctor
  holdfast dev`;

export const SERVERS_HELP = `
Redis connection (--redis overrides the variables):
  --redis URL (repeat it for a quorum of independent servers)
  REDIS_URL (separate URLs with spaces for a quorum)
  UPSTASH_REDIS_REST_URL and UPSTASH_REDIS_REST_TOKEN
  KV_REST_API_URL and KV_REST_API_TOKEN (set by Vercel)
There is no default. If two variables name different backends, pass one of
their names to --redis.
Use rediss://host:port for TLS, unix:///path/to/redis.sock?db=2 for a Unix
socket, or https://:TOKEN@host for Upstash. valkey:// and valkeys:// work too.
For PostgreSQL, MySQL or MongoDB, use --database. It needs a driver in your
project: pg, postgres, mysql2, mongodb or mongoose. In a PostgreSQL URL,
sslrootcert=system implies sslmode=verify-full, with Node.js's CAs.
Percent-encode passwords: %40 for @, %2F for /, %23 for #, %3F for ?`;

export const EXIT_CODES_HELP: string = `
Durations: 250ms, 30s, 5m, 1h, 7d, forever. A bare number is milliseconds,
but one that looks like seconds, such as 1 to 999 or 3600, needs a unit.

Exit codes:
${EXIT_DESCRIPTIONS.map(([code, meaning]) => `  ${code.padEnd(13)}  ${meaning}`).join("\n")}
Otherwise, run exits with COMMAND's exit code or signal.`;

export const ENV_FILE_HELP = `
--env-file reads a regular file of up to 4 MB, in dotenv's format, and does not
expand \${VAR}. A variable that is already set overrides the file, and so does
the .env that Bun loads. NODE_EXTRA_CA_CERTS has no effect there.`;

export const RUN_HELP = `
COMMAND runs without a shell, so put pipes, redirects and && in a script. It may
not inherit file descriptors above 2, and its arguments and variables must be
UTF-8. It inherits the variables of --env-file, and also gets:
  HOLDFAST_NAME        the lock's name
  HOLDFAST_TOKEN       the lock's secret token
  HOLDFAST_FENCE       the fencing token
  HOLDFAST_EXPIRES_AT  the initial expiry, in epoch milliseconds

With the defaults, run rides out an outage of about 10 seconds, and terminates
COMMAND before the lock can expire. A watchdog does that if run itself is
killed or hangs. --wait covers an outage, but not a server that is down when run
starts. To follow a failover, keep --timeout below a third of --ttl, and lower
if you increase --grace. With --replicas, keep --ttl at 18s or more.

With --cron, your scheduler starts run on every machine. One runs COMMAND for
the latest due time, and the others exit with 0. Only exit code 0 finishes the
run. A call after a recorded failure exits with 2, as does one that comes long
after its run has started, because the scheduler then does not match --cron.
--wait defaults to 1m, and also covers a server that is down when run starts.

run forwards signals, except SIGINT on a terminal, where Ctrl-C reaches COMMAND
directly. When COMMAND exits, run terminates the processes that it has left
behind, and then releases the lock. Outside Linux, it needs ps to find them.
After a success on Linux, it first waits up to a minute for any that is reading
the rest of a pipe, such as the xz in tee >(xz > backup.xz).

Put nohup inside the lock, as in -- nohup COMMAND. Under make -j or xargs -P,
give each run its own log file, because a waiting run makes its output pipe
non-blocking, so other processes can fail to write to it.

run is not available on Windows.`;

export const LOCK_HELP = `
The lock is not renewed, and nothing stops your steps when it expires, so prefer
run. Always quote the token, because it can contain a space or a *.`;

export const STATUS_HELP = `
Columns:
  STATE    held, shared, free, or kept (released, but within its minHold)
           shared x3 is a holder of three permits
  LEFT     time until the lock expires
  HELD     how long an exclusive holder has had it
  SINCE    when an exclusive holder acquired it, by the server's clock
  WAITING  callers in the wait queue, without those that only poll
  OWNER    the holder's owner label
Piped output omits HELD, WAITING and x3, so use --json in scripts.

A pattern counts as held if any matching lock is held. If a lock with literally
that name is held or kept, only that lock counts. On a sharded service, a
listing may cover only one shard.`;

export const RESET_HELP = `
The holder keeps working until its next renewal, so stop it first if you can.
reset does not expand patterns, and deletes the key that you name even if it is
not a lock. --all --yes refuses if keys under the prefix may not be locks,
unless the prefix has the word "lock" or "mutex".

If a lock changes hands before you confirm, reset leaves the new holder alone.
It tells holders apart by their fencing token and owner. So if a shared lock
gains a holder, it keeps the permits with that owner or none, but frees a holder
that joins during its last few round trips.`;

export const DOCTOR_HELP = `
FAIL means that locks do not work, warn that a guarantee does not hold, and note
is informational. doctor never creates the lock table. On MongoDB, it needs the
clusterMonitor role to check persistence. It does not work behind twemproxy.`;

export const DEV_HELP = `
Global Options:
  --redis <url>         keep the locks in this Redis, and serve other commands
                        too; a URL or the name of a variable that contains it
  --env-file <path>     with --redis: load environment variables from a file
  --timeout <duration>  with --redis: request timeout (default: "5s")
  --json                print JSON, one object per line
  --quiet               print only the variables, warnings and errors

dev only uses a Redis if you pass --redis. Otherwise, it forgets its locks when
it stops, and only serves the holdfast version that it comes with.

It refuses a request without its token, with a Host that is not a loopback
address or from a web page, and one above 10 MB, 10,000 commands or 500,000
arguments.

It imitates neither Upstash's latency nor its quotas. With --redis, it also:
  - only has your Redis's commands, so no SEARCH.* or SCAN ... WITHTYPE
  - refuses commands that block, change the connection or manage the server,
    such as BLPOP, SELECT and CONFIG, and serves no psubscribe or monitor
  - limits FLUSHALL to the URL's database, but not MOVE, COPY, scripts,
    SCRIPT FLUSH or FUNCTION FLUSH
  - removes the line #!lua flags=allow-key-locking, which changes a script's
    hash and lets it use keys outside KEYS
  - cannot store binary data, and rounds integers above 2^53
  - responds with HTTP 503 while that Redis is down`;

/** The help width. An 80-column terminal would wrap longer lines in the middle of a word. */
export const HELP_WIDTH = 80;

export const WAIT_HELP = "maximum wait time; 0 tries once";
export const LIMIT_HELP = "maximum number of concurrent holders; every caller must pass the same value";
export const WEIGHT_HELP = "how many of the --limit permits to take, all or none";
export const SHARED_HELP = "acquire a shared (read) lock";
export const OWNER_HELP = "owner label shown by status";
export const NO_FENCE_HELP = "do not generate a fencing token";
export const TOKEN_HELP = "the token printed by lock (default: HOLDFAST_TOKEN)";
