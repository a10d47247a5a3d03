import type { MongoConnection } from "../connect/connection.ts";
import type { Finding } from "./findings.ts";

/** The parts of the response to `hello`, which any user may send. */
export interface Hello {
  localTime: Date;
  isWritablePrimary: boolean;
  /** The name of the replica set, if the server is a member of one. */
  setName?: string;
  arbiters?: string[];
  /** `isdbgrid` on the router of a sharded cluster. */
  msg?: string;
}

export function judgeServer(hello: Hello, version: string): Finding[] {
  return [
    { check: "version", status: "ok", found: `MongoDB ${version}` },
    judgePrimary(hello),
    ...judgeReplicas(hello),
  ];
}

function judgePrimary({ isWritablePrimary }: Hello): Finding {
  const check = "primary";
  if (isWritablePrimary) return { check, status: "ok", found: "this server accepts writes" };
  return {
    check,
    status: "fail",
    found: "this member is not the primary, so it cannot grant locks",
    advice: "Remove directConnection from the URL, so that the driver finds the primary",
  };
}

function judgeReplicas({ setName, arbiters = [] }: Hello): Finding[] {
  const check = "replicas";
  if (setName === undefined) return [];
  if (arbiters.length === 0) {
    return [{ check, status: "ok", found: `acquisitions wait for a majority of the replica set "${setName}"` }];
  }
  return [
    {
      check,
      status: "note",
      found: "an arbiter cannot confirm writes, so locks can become unavailable when one other member is down",
      advice: "Replace the arbiter with a member that stores data",
    },
  ];
}

/** Checks that a write that a majority has acknowledged survives a crash. Needs the `clusterMonitor` role. */
export async function checkPersistence(
  { command }: Pick<MongoConnection, "command">,
  { setName, msg }: Hello,
): Promise<Finding[]> {
  const check = "persistence";
  const warn = (cause: string, advice: string): Finding[] => [
    { check, status: "warn", found: `${cause}, so a crash can lose locks that are still held`, advice },
  ];

  if (msg === "isdbgrid") {
    const found = "this is a sharded cluster, whose router does not report the settings of its shards";
    return [{ check, status: "note", found, advice: "Check writeConcernMajorityJournalDefault on each shard" }];
  }

  const { storageEngine } = await command<{ storageEngine?: { persistent: boolean } }>({ serverStatus: 1 }, "admin");
  if (storageEngine?.persistent === false) {
    const advice = "Restarting this server erases its data, so keep the locks on another one that uses WiredTiger";
    return warn("the storage engine keeps its data in memory", advice);
  }

  if (setName !== undefined) {
    type Reply = { config: { writeConcernMajorityJournalDefault?: boolean } };
    const { config } = await command<Reply>({ replSetGetConfig: 1 }, "admin");
    // The adapter's writes ask for the journal, but a retry relies on a majority read, which follows this setting.
    if (config.writeConcernMajorityJournalDefault === false) {
      const advice =
        "If a voting member keeps its data in memory, leave it, or majority writes can fail. Otherwise, set it to true with rs.reconfig()";
      return warn("writeConcernMajorityJournalDefault is false", advice);
    }
  }

  return [{ check, status: "ok", found: "every acquisition is written to the journal before it is acknowledged" }];
}
