/** Twenty times as many inputs as `npm test` tries, and others each time: the seed that is printed finds them again. */
process.env.FUZZ_TIMES ??= "5";
process.env.FUZZ_SEED ??= "random";

await import("./arguments.test.ts");
await import("./replies.test.ts");

export {};
