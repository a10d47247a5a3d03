import { keysLike, respClient } from "./resp.ts";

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
