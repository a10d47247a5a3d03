import type { Place, Report } from "../suite/environment.ts";
import { runAll } from "../suite/runner.ts";
import { connectTcp } from "../suite/tcp.ts";

/**
 * Runs the suite in Node.js, Bun or Deno, with every adapter. The process must exit by itself, so a leaked timer or socket
 * keeps it alive until the launcher times out.
 */
async function inProcess(): Promise<void> {
  const place: Place = JSON.parse(process.env.HOLDFAST_PLACE ?? "");
  const tcp = await connectTcp(place.redisUrl);
  const results = await runAll(place, { using: () => import(place.using ?? ""), tcp });
  await tcp.close();
  const { bun, deno, node } = process.versions;
  const report: Report = { version: bun ?? deno ?? node, results };
  process.stdout.write(`\n${JSON.stringify(report)}\n`);
}

void inProcess();
