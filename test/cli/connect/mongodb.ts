import { findingsOf, startInProject } from "../project.ts";
import type { Running } from "../support.ts";

/** Starts the CLI in a project that has only this driver. */
export function onMongo(url: string, args: string[], env: Record<string, string> = {}, driver = "mongodb"): Running {
  const path = `test/adapters/mongodb/node_modules/${driver}`;
  return startInProject(path, ["--database", "MONGODB_URI", ...args], { MONGODB_URI: url, ...env });
}

export function diagnose(url: string, ...args: string[]): Promise<Record<string, unknown>> {
  return findingsOf(onMongo(url, ["doctor", "--json", ...args]));
}
