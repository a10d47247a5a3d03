/** Tests of the manual's mock for any test runner. They need its hooks, `test`, `assert` and the mock's exports. */
export const MOCK_SUITE: string = `
const job = locks.wrap(() => "ran", { name: "job", wait: 0 });

beforeEach(resetLocks);
afterEach(closeLocks);

test("a held lock", async () => {
  await locks.acquire("job");
  await assert.rejects(job(), { code: "TIMEOUT" });
});

test("an outage", async () => {
  resetLocks({ commandTimeout: "1m" }).next("fail", { times: Infinity });
  await assert.rejects(job(), { code: "BACKEND" });
});

test("a free lock", async () => {
  assert.equal(await job(), "ran");
});`;
