// A prefix that starts with another one shares that one's locks, which is why the manual warns against it.
import { expect, test } from "vitest";
import { memory } from "../../adapters/memory.ts";
import { createLocks } from "../../src/index.ts";

test("the default prefix lists and force-releases the locks of a prefix that starts with it", async () => {
  const store = memory();
  await using locks = createLocks(store);
  await using preview = createLocks(store, { prefix: "lock:preview:" });
  const lease = await preview.acquire("job");

  for await (const { name } of locks.list()) await locks.forceRelease(name);
  expect(await lease.verify()).toBe(false);
});

test.each([
  { name: "job", held: false },
  { name: "preview:job", held: true },
])("while a longer prefix holds job, the default prefix finds $name held: $held", async ({ name, held }) => {
  const store = memory();
  await using locks = createLocks(store);
  await using preview = createLocks(store, { prefix: "lock:preview:" });

  await preview.acquire("job");

  expect(await locks.query(name)).toMatchObject({ held });
});
