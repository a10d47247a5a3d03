import type { Finding } from "./findings.ts";
import type { Info } from "./redis-info.ts";

const check = "persistence";

const DOCS_SECTION = `"Change a running server" in holdfast's docs/operate/redis.md`;
const OR_WAIT = "Alternatively, wait one TTL after a restart before acquiring locks (a quorum waits automatically)";

/** INFO does not tell the first rewrite from a routine one, after which the old file is still complete. */
const DO_NOT_RESTART =
  "If you have just turned on appendonly, do not restart Redis until a rewrite has succeeded, or it can lose all data";

/** `settings` holds the CONFIG GET results, if the user has permission to run it. */
export function judgePersistence(info: Info, settings: Info): Finding {
  const durability = judgeLastWrite(info) ?? judgeDurability(info, settings);
  const rewrite = judgeRewrite(info);
  if (!rewrite) return durability;
  if (durability.status === "ok") return rewrite;

  return {
    check,
    status: durability.status === "warn" ? "warn" : rewrite.status,
    found: `${durability.found}, and ${rewrite.found}`,
    advice: `${rewrite.advice}. ${durability.advice}`,
  };
}

function judgeLastWrite(info: Info): Finding | undefined {
  const hasFailed = info.get("rdb_last_bgsave_status") === "err" || info.get("aof_last_write_status") === "err";
  if (!hasFailed) return undefined;

  const found = "the last write to disk failed, so Redis may reject writes";
  return { check, status: "warn", found, advice: "Check the server's log and disk" };
}

function judgeRewrite(info: Info): Finding | undefined {
  if (info.get("aof_enabled") !== "1") return undefined;

  if (info.get("aof_last_bgrewrite_status") === "err") {
    const advice = `${DO_NOT_RESTART}. The server's log has the cause`;
    return { check, status: "warn", found: "the last rewrite of the append-only file failed", advice };
  }

  const isPending = info.get("aof_rewrite_in_progress") === "1" || info.get("aof_rewrite_scheduled") === "1";
  if (!isPending) return undefined;
  return { check, status: "note", found: "the append-only file is being rewritten", advice: DO_NOT_RESTART };
}

function judgeDurability(info: Info, settings: Info): Finding {
  if (!info.has("aof_enabled")) {
    return { check, status: "note", found: "the server does not report its persistence settings" };
  }

  if (info.get("aof_enabled") === "1") return judgeAppendOnlyFile(settings.get("appendfsync"));
  return judgeWithoutAppendOnlyFile(settings.get("save"));
}

function judgeAppendOnlyFile(fsync: string | undefined): Finding {
  if (fsync === "always") {
    return { check, status: "ok", found: "every write is synced to disk before it is acknowledged" };
  }

  const lost = fsync === "no" ? "locks that the OS has not flushed to disk" : "up to a second of locks";
  return {
    check,
    status: "note",
    found: `append-only file, ${fsync ?? "fsync unknown"}: a crash may lose ${lost}`,
    advice: `If all writes on this Redis can wait for the disk, set appendfsync always by following ${DOCS_SECTION}. ${OR_WAIT}`,
  };
}

function judgeWithoutAppendOnlyFile(save: string | undefined): Finding {
  const found =
    save === ""
      ? "none: a restart loses all locks, even those that are still held"
      : `${save === undefined ? "no append-only file" : "snapshots only"}: a restart loses all locks acquired since the last snapshot`;
  const advice = `Do not just add appendonly to the configuration, because the next restart would erase all data. Follow ${DOCS_SECTION}, which keeps the data by starting with CONFIG SET appendonly yes. ${OR_WAIT}`;
  return { check, status: "warn", found, advice };
}
