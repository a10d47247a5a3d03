import type { Lease } from "holdfast";
import { durationOption } from "./durations.ts";
import { CliError, EXIT, type Exit, exitOfSignal } from "./exits.ts";
import { type GlobalOptions, parseSharingFlags, type SharingFlags } from "./flags.ts";
import { escapeControls, formatJson } from "./output.ts";
import { releaseUnused } from "./release.ts";
import { inSession } from "./session.ts";
import { InterruptedError } from "./signals.ts";

export interface LockOptions extends SharingFlags {
  wait: string;
  owner?: string;
  fence: boolean;
}

export async function lock(
  globalOptions: GlobalOptions,
  name: string,
  ms: string,
  options: LockOptions,
): Promise<Exit> {
  return inSession({ ...globalOptions, argumentNames: { ttl: "MS" } }, async (session) => {
    const { output, open } = session;
    const { owner, fence } = options;
    const acquireOptions = {
      ttl: ms,
      wait: durationOption("--wait", options.wait),
      ...parseSharingFlags(options),
    };
    const locks = await open({ ...acquireOptions, owner, fence, renew: false }, [name]);

    const interruptListener = session.listenForInterrupt();
    let lease: Lease | undefined;
    try {
      lease = await locks.acquire(name, { signal: interruptListener.signal });
      interruptListener.signal.throwIfAborted();
      await printToken(lease, output.json, fence);

      output.note(`acquired lock "${escapeControls(name)}" until ${new Date(lease.expiresAt).toISOString()}`);
      lease.handOver();
      return { code: EXIT.done };
    } catch (error) {
      // The user never received the token, so they cannot release the lock themselves.
      const isReleased = !lease || (await releaseUnused({ lease }, session));

      if (error instanceof InterruptedError) return exitOfSignal(error.signal);
      const code = isReleased ? EXIT.refused : EXIT.unreachable;
      if (error instanceof StdoutError) throw new CliError(code, error.message);
      throw error;
    }
  });
}

class StdoutError extends Error {}

/** Prints the token. Rejects if the write fails, for example because the pipe is closed. */
function printToken(lease: Lease, json: boolean, fence: boolean): Promise<void> {
  const { name, token, expiresAt } = lease;
  const text = json ? formatJson({ name, key: token, fence: fence ? lease.fence : undefined, expiresAt }) : token;
  return new Promise((resolve, reject) => {
    const fail = (error: Error) => reject(new StdoutError(`could not write the token to stdout (${error.message})`));
    process.stdout.once("error", fail);
    process.stdout.write(`${text}\n`, (error) => (error ? fail(error) : resolve()));
  });
}
