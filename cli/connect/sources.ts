import { isDevServer } from "../../adapters/upstash/loopback.ts";
import { usageError } from "../exits.ts";

/** The unparsed options that select the backend. */
export interface ServerFlags {
  redis: string[];
  database?: string[];
  table?: string;
}

/** An unparsed address, which may contain a password. */
export interface Source {
  text: string;
  /** An option or an environment variable. */
  from: string;
}

/** The environment variables that can contain a Redis URL, in order of precedence. */
export const URL_VARIABLES: readonly string[] = ["REDIS_URL", "UPSTASH_REDIS_REST_URL", "KV_REST_API_URL"];

const VARIABLE_NAME = /^[A-Z_][A-Z\d_]*$/;

/** `${NAME}`, `$NAME`, or `$(NAME)` as in Kubernetes. */
const VARIABLE_REFERENCE = /\$[{(A-Z_]/;

function variableSource(name: string, env: NodeJS.ProcessEnv): Source {
  return { text: env[name]?.trim() ?? "", from: name };
}

/** Resolves the value of an option, which is a URL or the name of a variable that contains one. */
export function optionSource(option: string, value: string, env: NodeJS.ProcessEnv): Source {
  const text = value.trim();
  return VARIABLE_NAME.test(text) ? variableSource(text, env) : { text, from: option };
}

/** The Redis variables that are set, in order of precedence. */
function environmentSources(env: NodeJS.ProcessEnv): Source[] {
  return URL_VARIABLES.map((name) => variableSource(name, env)).filter(({ text }) => text);
}

/** Returns the values of `--redis`, or else the first Redis variable that is set, if any. */
export function redisSources(given: readonly string[], env: NodeJS.ProcessEnv): Source[] {
  if (given.length > 0) return given.map((value) => optionSource("--redis", value, env));
  return environmentSources(env).slice(0, 1);
}

/**
 * Throws a usage error unless the environment names exactly one backend. A wrong guess would cause no error: the CLI
 * would acquire its lock in one place while the application holds it in another.
 */
export function checkEnvironment(env: NodeJS.ProcessEnv): void {
  const [first, ...others] = environmentSources(env);
  if (!first) {
    throw usageError(
      "no server is set. Set REDIS_URL, or UPSTASH_REDIS_REST_URL and its token, or load them with --env-file. You can also pass --redis URL, or --database DATABASE_URL for PostgreSQL, MySQL or MongoDB.",
    );
  }

  const other = others.find((source) => !isSameBackend(first, source, env));
  if (other) {
    throw usageError(
      `${first.from} and ${other.from} name different backends. Choose the one that has your application's locks with --redis ${first.from} or --redis ${other.from}.`,
    );
  }
}

function isSameBackend(first: Source, other: Source, env: NodeJS.ProcessEnv): boolean {
  if (first.text === other.text) return true;

  // `holdfast dev` may have its own locks, although a Redis runs on the same host.
  const isDev = ({ text, from }: Source) => isDevServer({ url: text, token: tokenSource(from, env)?.text });
  if ([first, other].some(isDev)) return false;

  // Vercel sets both a TCP URL and a REST URL for one database, and they have the same host.
  return hostOf(first.text) === hostOf(other.text);
}

function hostOf(url: string): string | undefined {
  return URL.parse(url)?.hostname.toLowerCase();
}

/** The variable that has the token for a REST URL, if any. */
export function tokenSource(urlFrom: string, env: NodeJS.ProcessEnv): Source | undefined {
  const names = ["UPSTASH_REDIS_REST_TOKEN", "KV_REST_API_TOKEN"];
  if (urlFrom === "KV_REST_API_URL") names.reverse();
  return names.map((name) => variableSource(name, env)).find(({ text }) => text);
}

/** Throws a usage error if the value is missing or still has its quotes. */
export function checkSource({ text, from }: Source): void {
  if (!text) throw usageError(`${from} is empty or not set. Export the variable, or load it with --env-file.`);
  if (/^["']/.test(text)) {
    throw usageError(
      `${from} starts with a quotation mark. Remove the quotes (docker run --env-file keeps them in the value).`,
    );
  }
}

/**
 * Returns a hint if the address seems to refer to a variable. That may also be part of a password, so the hint does not
 * quote it, and is only meant for after a failure.
 */
export function unexpandedHint({ redis, database }: ServerFlags, env: NodeJS.ProcessEnv): string | undefined {
  const urls = database?.map((value) => optionSource("--database", value, env)) ?? redisSources(redis, env);
  const tokens = urls.filter(({ text }) => text.startsWith("http")).flatMap(({ from }) => tokenSource(from, env) ?? []);

  const source = [...urls, ...tokens].find(({ text }) => VARIABLE_REFERENCE.test(text));
  if (!source) return undefined;
  return `${source.from} seems to contain a reference such as \${VAR}, which holdfast does not expand. Replace it with its value.`;
}
