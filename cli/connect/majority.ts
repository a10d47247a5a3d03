import { setTimeout as sleep } from "node:timers/promises";
import { errorText } from "../errors.ts";
import { CliError, EXIT } from "../exits.ts";
import { adviceFor, summarizeFailure, UNREACHABLE } from "./advice.ts";
import type { Connection } from "./connection.ts";

/** How long to wait for the other servers of a quorum once a majority has connected, in milliseconds. */
const STRAGGLER_TIMEOUT = 200;

/** No server has refused this client, so a majority may still become reachable. */
export class OutageError extends CliError {}

/** Waits until a majority of the servers has connected. Rejects as soon as too many have failed. */
export async function waitForMajority(
  connections: readonly Connection[],
  redact: (text: string) => string,
): Promise<void> {
  const majority = Math.floor(connections.length / 2) + 1;
  const reasons: string[] = [];
  let wasRefused = false;
  const createError = () => new (wasRefused ? CliError : OutageError)(EXIT.unreachable, reasons.join("\n"));
  await new Promise<void>((resolve, reject) => {
    let connected = 0;
    let open = connections.length;
    const onSettled = () => {
      open--;
      if (connected + open < majority) reject(createError());
      else if (open === 0) resolve();
      else if (connected >= majority) void sleep(STRAGGLER_TIMEOUT, undefined, { ref: true }).then(resolve);
    };

    for (const { server, ready } of connections) {
      ready().then(
        () => {
          connected++;
          onSettled();
        },
        (error: Error) => {
          const failure = summarizeFailure(errorText(error), server);
          wasRefused ||= failure !== UNREACHABLE;
          reasons.push(
            `${server.label} (from ${server.from}) ${failure}: ${redact(errorText(error))}. ${adviceFor(errorText(error), server)}.`,
          );
          onSettled();
        },
      );
    }
  });
}
