/** Tries twenty times as many inputs as `--mode all`, with a random seed. Use the printed seed to reproduce a failure. */
process.env.FUZZ_TIMES ??= "5";
process.env.FUZZ_SEED ??= "random";

await import("./arguments.test.ts");
await import("./callbacks/callbacks.test.ts");
await import("./replies.unit.test.ts");
await import("./parsers.unit.test.ts");

export {};
