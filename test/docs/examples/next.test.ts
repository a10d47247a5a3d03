import { expect, test } from "vitest";
import { startMockService } from "./support/mock-service.ts";
import { builtExample, LONG } from "./support/next.ts";

const { instance } = builtExample();

test("the example generates its summary once", LONG, async () => {
  const summarizer = await startMockService(({ path }) => ({ body: `summary of ${path}` }));
  const service = await instance({ SUMMARIZER_URL: summarizer.url });
  const requestSummary = () =>
    fetch(`${service.url}/api/articles/1/summary`, { method: "POST" }).then((answer) => answer.json());
  const answers = (await Promise.all([requestSummary(), requestSummary(), requestSummary()])) as { made: boolean }[];
  expect(answers.map(({ made }) => made).sort()).toEqual([false, false, true]);
  service.kill("SIGTERM");
  // Next.js exits with 143 (128 + SIGTERM) after it has finished the requests in flight.
  expect(await service.ended).toMatchObject({ code: 143, signal: null });
});
