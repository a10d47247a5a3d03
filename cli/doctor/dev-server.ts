import type { RedisConnection } from "../connect/connection.ts";
import type { CheckOptions, Examination, Finding } from "./findings.ts";
import { runTrial } from "./trial.ts";

/** Checks `holdfast dev` with test locks alone, because its settings say nothing about production. */
export async function examineDevServer(connection: RedisConnection, options: CheckOptions): Promise<Examination> {
  const storage = connection.devStorage?.() === "memory" ? "memory, so a restart forgets them" : "a Redis";
  const identity: Finding = {
    check: "server",
    status: "note",
    found: `this is holdfast dev, a development server that keeps its locks in ${storage}`,
    advice: "To check the settings that can lose a lock, run doctor against your production database",
  };

  // In memory, the server has no DEL, so the test locks' fencing records are left to expire.
  const findings = await runTrial({ ...options, transport: connection.transport, cleanUp: async () => {} });
  return { reachable: true, findings: [identity, ...findings] };
}
