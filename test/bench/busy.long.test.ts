import { expect, test } from "vitest";
import { busySuite } from "../../bench/busy/suite.ts";

test("the busy server serves every request, on PostgreSQL and over REST", async () => {
  const context = { progress() {}, scale: 1, only: "", quick: true, peers: false };
  const rates: number[] = [];

  for await (const { rows, failures } of busySuite.run(context)) {
    expect(failures).toEqual([]);
    rates.push(Number.parseFloat(rows[0]?.[1] ?? ""));
  }

  expect(rates.map((rate) => rate > 0)).toEqual([true, true, true]);
});
