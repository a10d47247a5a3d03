import * as fc from "fast-check";

/** `FUZZ_SEED=random` picks a new seed for each run and prints it. `FUZZ_SEED=123` reproduces a run. */
const SEED =
  process.env.FUZZ_SEED === "random" ? Math.floor(Math.random() * 2 ** 31) : Number(process.env.FUZZ_SEED ?? 1);

const DEFAULT_TIMES = process.env.HOLDFAST_SHORT === "1" ? 0.05 : 0.25;
/** `FUZZ_TIMES=10` runs 40 times as many cases as `npm test -- --mode all`. */
const TIMES = Number(process.env.FUZZ_TIMES ?? DEFAULT_TIMES);

if (process.env.FUZZ_SEED === "random") console.log(`FUZZ_SEED=${SEED}`);

/** Checks a property on `cases` inputs, scaled by `FUZZ_TIMES`. A failing input is shrunk and shown with its seed. */
export async function fuzz<T>(
  cases: number,
  input: fc.Arbitrary<T>,
  holds: (value: T) => Promise<void>,
): Promise<void> {
  await fc.assert(fc.asyncProperty(input, holds), { numRuns: Math.ceil(cases * TIMES), seed: SEED });
}
