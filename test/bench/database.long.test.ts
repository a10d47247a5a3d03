import { expect, test } from "vitest";
import { databaseSuite } from "../../bench/database/suite.ts";

test("every database workload runs at both latencies, with fsync and without failures", async () => {
  const titles: string[] = [];
  const context = { progress() {}, scale: 1, only: "", quick: true, peers: false };
  for await (const { title, notes, rows, failures } of databaseSuite.run(context)) {
    titles.push(title);
    expect(notes.join("\n")).toContain("fsync on");
    expect(failures).toEqual([]);
    for (const [name, time = ""] of rows) expect(Number.parseFloat(time), `${title}: ${name}`).toBeGreaterThan(0);
    if (!title.startsWith("An uncontended")) continue;
    const trips = Object.fromEntries(rows.map((row) => [row[0], Number(row.at(-1))]));
    expect(trips).toMatchObject({
      "holdfast, pg": 2,
      "holdfast, Redis": 2,
      "holdfast, MySQL": 4,
      "holdfast, MongoDB": 3,
    });
  }
  expect(titles).toHaveLength(6);
});
