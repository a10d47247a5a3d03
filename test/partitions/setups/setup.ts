import type { Transport } from "../../../src/index.ts";
import type { Quorum } from "../../../src/quorum.ts";
import type { Expectation } from "../checker/verdict.ts";
import type { Host } from "../hosts.ts";

/** A backend's servers, and its clients with the settings that the manual recommends. */
export interface Setup extends Expectation {
  program: "Redis" | "PostgreSQL" | "MongoDB";
  servers: Host[];
  /** A shell script for each process of a server. It runs in that host's data folder, also after a restart. */
  scripts(server: Host): string[];
  /** Joins the servers together. It is repeated until it resolves. */
  prepare?(): Promise<unknown>;
  /** Imports its driver itself, so that a client only loads one. */
  connect(client: Host): Promise<Transport | Quorum>;
  /** Which server this one takes for the primary. */
  primary?(asked: Host): Promise<Host | undefined>;
  /** Asks this server for a planned failover. */
  failOver?(asked: Host): Promise<unknown>;
  isQuorum?: boolean;
  /** How many times longer the clients pause between their calls. */
  slowdown?: number;
}

/** Every server's password, which only exists inside the sandbox. */
export const PASSWORD = "partitions";

/** Quotes a word for a shell script. */
export const quoted = (word: string): string => `'${word.replaceAll("'", "'\\''")}'`;
