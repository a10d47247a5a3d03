import { readFileSync, statSync } from "node:fs";
import { usage } from "./exits.ts";

/** `NAME=value`, where the value is either quoted and may span lines, or ends at a comment. */
const ASSIGNMENT =
  /^[ \t]*(?:export[ \t]+)?([\w.-]+)[ \t]*=[ \t]*(?:(["'`])((?:\\\2|(?!\2)[\s\S])*)\2[ \t]*(?:#.*)?$|([^#\n]*))/gm;

/** Parses the dotenv format. `util.parseEnv` needs Node 20.12, and its results differ between runtimes. */
export function parseEnv(text: string): Map<string, string> {
  const variables = new Map<string, string>();
  const lines = text.replace(/^\uFEFF/, "").replace(/\r\n?/g, "\n");
  for (const [, name = "", quote, quoted, bare = ""] of lines.matchAll(ASSIGNMENT)) {
    variables.set(name, (quote === '"' ? quoted?.replaceAll("\\n", "\n") : quoted) ?? bare.trim());
  }
  return variables;
}

function read(path: string): string {
  let text: string;
  try {
    text = readFileSync(path, "utf8");
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    throw usage(`could not read --env-file ${JSON.stringify(path)} (${code}). Check the path and its permissions.`);
  }

  // Node reads the option's file before holdfast starts. Carrying on without it would select the default server.
  if (text === "" && statSync(path).isFIFO()) {
    throw usage(
      `--env-file ${JSON.stringify(path)} is a pipe that is empty or that Node has already read. Use a regular file, or export the variables.`,
    );
  }
  // Windows PowerShell writes UTF-16. Node would also refuse a value with a null byte, and print it in the error.
  if (text.includes("\0")) throw usage(`--env-file ${JSON.stringify(path)} is not UTF-8 text. Save it as UTF-8.`);
  return text;
}

/**
 * Adds the files' variables to `env`, and returns them. As with `node --env-file`, a later file overrides an earlier
 * one, and `env` overrides them all.
 */
export function loadEnvFiles(paths: readonly string[], env: NodeJS.ProcessEnv): Map<string, string> {
  const variables = new Map(paths.flatMap((path) => [...parseEnv(read(path))]));
  for (const [name, value] of variables) env[name] ??= value;
  return variables;
}
