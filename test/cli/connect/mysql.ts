import { findingsOf, startInProject } from "../project.ts";
import type { Running } from "../support.ts";

/** Starts the CLI in a project that has only mysql2. */
export function onMysql(url: string, args: string[], env: Record<string, string> = {}): Running {
  const path = "test/adapters/database/node_modules/mysql2";
  return startInProject(path, ["--database", "DATABASE_URL", ...args], { DATABASE_URL: url, ...env });
}

export function diagnose(url: string, ...args: string[]): Promise<Record<string, unknown>> {
  return findingsOf(onMysql(url, ["doctor", "--json", ...args]));
}
