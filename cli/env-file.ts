import { closeSync, openSync, readSync, statSync } from "node:fs";
import { parse } from "dotenv";
import { usageError } from "./exits.ts";

/** Keeps a wrong path, such as a database dump or an endless pipe, from filling the memory. */
const MAX_FILE_BYTES = 4 * 1024 * 1024;

/** How many of the files' variables go into the operating system's environment. */
const MAX_NATIVE_VARIABLES = 1000;

/** Parses the dotenv format. `util.parseEnv` would take a byte order mark for part of the first name. */
export function parseEnv(text: string): Map<string, string> {
  // dotenv's default parser overflows the stack on a long value.
  return new Map(Object.entries(parse(text, { fast: true })));
}

/** Counts the bytes as they arrive, because a pipe has no size. */
function readAtMost(path: string, maxBytes: number): Buffer {
  const buffer = Buffer.alloc(maxBytes);
  const file = openSync(path, "r");
  try {
    let length = 0;
    while (length < maxBytes) {
      const bytesRead = readSync(file, buffer, length, maxBytes - length, null);
      if (bytesRead === 0) break;
      length += bytesRead;
    }
    return buffer.subarray(0, length);
  } finally {
    closeSync(file);
  }
}

function readEnvFile(path: string): string {
  let bytes: Buffer;
  try {
    bytes = readAtMost(path, MAX_FILE_BYTES + 1);
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    throw usageError(
      `could not read --env-file ${JSON.stringify(path)} (${code}). Check the path and its permissions.`,
    );
  }

  if (bytes.length > MAX_FILE_BYTES) {
    throw usageError(
      `--env-file ${JSON.stringify(path)} is larger than 4 MB. Check the path, or move large values to their own files.`,
    );
  }

  const text = bytes.toString("utf8");
  // Node reads the option's file before holdfast starts. Carrying on without it could select another server.
  if (text === "" && statSync(path).isFIFO()) {
    throw usageError(
      `--env-file ${JSON.stringify(path)} is a pipe that is empty or that Node has already read. Use a regular file, or export the variables.`,
    );
  }
  // Windows PowerShell writes UTF-16. Node would also refuse a value with a null byte, and print it in the error.
  if (text.includes("\0")) throw usageError(`--env-file ${JSON.stringify(path)} is not UTF-8 text. Save it as UTF-8.`);
  return text;
}

/**
 * Adds the files' variables to `target.env`, which it may replace, and returns them. As with `node --env-file`, a later
 * file overrides an earlier one, and the environment overrides them all.
 */
export function loadEnvFiles(paths: readonly string[], target: { env: NodeJS.ProcessEnv }): Map<string, string> {
  const variables = new Map(paths.flatMap((path) => [...parseEnv(readEnvFile(path))]));

  for (const [index, [name, value]] of [...variables].entries()) {
    // Each access to the real `process.env` scans all of it, so a huge file would take minutes. Drivers and COMMAND
    // read a plain copy just as well, but native code does not see it, so a file of normal size never gets one.
    if (index === MAX_NATIVE_VARIABLES) target.env = { ...target.env };
    target.env[name] ??= value;
  }
  return variables;
}
