#!/usr/bin/env node
import { main } from "./program.ts";

// The reader may close the pipe. Code that needs to know checks its own writes.
for (const stream of [process.stdout, process.stderr]) stream.on("error", () => {});

const { code, signal, stopped } = await main(process.argv.slice(2));
process.exitCode = code;

// Exiting discards unwritten output. A slow reader gets the whole result, but cannot hold up a signal.
const hasUnwrittenResult = !signal && !stopped && process.stdout.writableLength > 0;
if (hasUnwrittenResult) await new Promise((resolve) => process.stdout.write("", resolve));

// Let the parent see the signal that terminated COMMAND. On Windows it would see exit code 1, which means "not
// acquired".
if (signal && process.platform !== "win32") process.kill(process.pid, signal);
// A hung connection must not keep the process alive.
setTimeout(() => process.exit(), 1000).unref();
