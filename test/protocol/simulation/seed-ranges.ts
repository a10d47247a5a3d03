/** Consecutive seeds, and the numbers of servers that their runs cycle through. */
export interface SeedRange {
  name: string;
  from: number;
  seeds: number;
  stores: number[];
}

/** The seeds that choose.ts picks from. `npm run test:long` runs them all, and expects them to reach every branch. */
export const SEED_RANGES: SeedRange[] = [
  { name: "one Redis", from: 1, seeds: 1500, stores: [1] },
  { name: "mostly 3 servers", from: 40_000, seeds: 2600, stores: [3, 3, 3, 5] },
];
