import { expect, test } from "vitest";
import { failsWith } from "../support/outcome.ts";
import { virtualLocks } from "../support/virtual/locks.ts";

/** The message that a caller gets if the backend fails with this text. */
async function messageFor(text: (token: string) => string): Promise<string> {
  const { locks, network, clock } = virtualLocks();
  network.treat = ({ token }) => ({ refuses: new Error(text(token)) });
  const error = await failsWith("BACKEND", clock.runUntilSettled(locks.tryAcquire("x")));
  return error.message;
}

test.each([
  "background_tasks_distributed_locks",
  "background-tasks-distributed-locks",
  "ImportJobsDistributedLocksV2",
  "app.tenant_distributed_lock",
])("an error shows the table name %s", async (table) => {
  expect(await messageFor(() => `no table ${table}`)).toContain(table);
});

test.each(["", " ", '"', ".", "?", ":", "17", "\\n", "\\x1f", "\\u001f", "%3A"])(
  "an error hides a token that follows %j",
  async (before) => {
    expect(await messageFor((token) => before + token)).toContain(`${before}<token>`);
  },
);
