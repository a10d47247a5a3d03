import { sendOnce } from "../redis/resp.ts";

/** The commands that affect a server's other users, as INFO names them. It reports subcommands since Redis 7. */
const FORBIDDEN_COMMANDS: string[] = [
  ...["flushall", "flushdb", "swapdb", "debug", "replicaof", "slaveof", "failover"],
  ...["script|flush", "script|kill", "function|flush"],
  ...["config|set", "config|resetstat", "config|rewrite"],
  ...["acl|setuser", "acl|deluser", "acl|load", "acl|save"],
  ...["client|kill", "client|pause"],
  ...["cluster|setslot", "cluster|delslots", "cluster|failover", "cluster|forget", "cluster|reset"],
];

/**
 * Rejects if a test has flushed or reconfigured one of these shared servers. Only pass servers that this run started,
 * because the statistics of any other include its owner's commands.
 */
export async function assertUndisturbed(urls: string[]): Promise<void> {
  const statistics = (await Promise.all(urls.map((url) => sendOnce(url, "INFO", "commandstats")))).join("");
  const sentCommands = FORBIDDEN_COMMANDS.filter((command) => statistics.includes(`cmdstat_${command}:`));
  if (sentCommands.length === 0) return;

  const commandNames = sentCommands.join(", ").replaceAll("|", " ").toUpperCase();
  throw new Error(
    `A test sent ${commandNames} to a shared server, which is the user's own if REDIS_URL or REDIS_CLUSTER_URLS is ` +
      "set. Give that test a server from startRedis() or startOwnCluster().",
  );
}
