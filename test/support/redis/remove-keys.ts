import { randomBytes } from "node:crypto";
import { keysLike, respClient } from "./resp.ts";

/** A new prefix for the keys of a test run. */
export const createRunPrefix = (): string => `holdfast-test-${randomBytes(6).toString("hex")}:`;

/** Removes a test run's keys from an external server. */
export async function removeKeys(url: string, pattern: string): Promise<void> {
  const client = respClient(url);
  try {
    // One key per command, because a command cannot span Cluster slots.
    await client.sendAll((await keysLike(client, pattern)).map((key) => ["UNLINK", key]));
  } finally {
    client.close();
  }
}
