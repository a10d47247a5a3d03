import { execFileSync } from "node:child_process";
import { delimiter } from "node:path";
import { dockerAnswers, startContainer } from "./redis-container.ts";
import { spawnRedis } from "./redis-process.ts";
import type { RedisServer } from "./redis-server.ts";

interface Version {
  image: string;
  /** Matches the output of its `--version`. */
  says: RegExp;
}

/** The versions that the suites run against, in addition to the installed one. */
export const VERSIONS: Record<string, Version> = {
  "Redis 6.2": { image: "redis:6.2-alpine", says: /^Redis server v=6\.2\./ },
  "Redis 7.4": { image: "redis:7.4-alpine", says: /^Redis server v=7\.4\./ },
  // Prereleases of Redis 8 report version 7.9.
  "Redis 8": { image: "redis:8-alpine", says: /^Redis server v=(8|7\.9)\./ },
  Valkey: { image: "valkey/valkey:8-alpine", says: /^Valkey server v=/ },
};

/** Finds this version among the binaries in `REDIS_SERVERS`, a list that is delimited like `PATH`. */
function binaryOf({ says }: Version): string | undefined {
  const given = (process.env.REDIS_SERVERS ?? "").split(delimiter).filter(Boolean);
  return given.find((path) => says.test(execFileSync(path, ["--version"], { encoding: "utf8" })));
}

/** Starts a server of this version. Also returns its binary, unless it runs in a container. */
export async function startVersion(name: string): Promise<{ server: RedisServer; binary?: string }> {
  const version = VERSIONS[name] as Version;
  const binary = binaryOf(version);
  if (binary) return { server: await spawnRedis(binary), binary };
  if (await dockerAnswers()) return { server: await startContainer({}, version.image) };
  const given = process.env.REDIS_SERVERS;
  throw new Error(
    `${name} cannot be had: no Docker engine runs here, and REDIS_SERVERS ${given ? `(${given}) does not name it` : "is not set"}. ` +
      `It has the paths of servers, with "${delimiter}" between.`,
  );
}
