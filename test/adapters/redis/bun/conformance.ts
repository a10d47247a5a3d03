import { command } from "../../../../adapters/command.ts";
import { fullSuite } from "../../../support/scenarios/on-sources.ts";
import { client, commandOf } from "./client.ts";

/** Runs the suite in Bun with a minimal test runner. Prints each test's name and result as JSON lines. */
const [, , url = "", prefix = ""] = process.argv;
const open: ReturnType<typeof client>[] = [];

function connect() {
  const connected = client(url);
  open.push(connected);
  return commandOf(connected);
}

const tests: { name: string; fn: () => Promise<void> }[] = [];
const raw = connect();
fullSuite({
  test: (name, fn) => tests.push({ name, fn }),
  transport: () => command(connect()),
  commands: raw,
  prefix,
});

const queue = [...tests];
async function worker(): Promise<void> {
  for (let next = queue.shift(); next; next = queue.shift()) {
    const failure = await next.fn().then(
      () => null,
      (error) => String(error?.stack ?? error),
    );
    console.log(JSON.stringify({ name: next.name, failure }));
  }
}
await Promise.all(Array.from({ length: 40 }, worker));
for (const each of open) each.close();
