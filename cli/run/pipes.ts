import { constants, lstatSync, readdirSync, readlinkSync } from "node:fs";
import { knowsSessions, listProcesses } from "./processes.ts";

/** On Linux, the link for a file descriptor has the permissions with which its file was opened. */
const ACCESS_BITS = { read: constants.S_IRUSR, write: constants.S_IWUSR };

type Access = keyof typeof ACCESS_BITS;

/** Finds processes whose input has ended, such as the `xz` of `tee >(xz > backup.xz)` once `tee` has exited. */
export class EndedPipes {
  /** Remembered, because the search for a writer reads the file descriptors of every process. */
  #ended = new Set<string>();

  /** Whether any of these processes reads from a pipe to which no process still writes. Always false without /proc. */
  areReadBy(pids: readonly number[]): boolean {
    if (!knowsSessions()) return false;

    // The command inherits our own input, which cron provides as a pipe that has already ended.
    const pipes = listPipes(pids, "read").difference(listPipes([process.pid], "read"));
    if (!pipes.isDisjointFrom(this.#ended)) return true;

    const withoutLocalWriter = pipes.difference(listPipes(pids, "write"));
    if (withoutLocalWriter.size === 0) return false;

    // A daemon in another session may have kept a pipe open, so that its logger never exits.
    const allPids = listProcesses().map(({ pid }) => pid);
    this.#ended = withoutLocalWriter.difference(listPipes(allPids, "write"));
    return this.#ended.size > 0;
  }
}

/** Lists the unnamed pipes that these processes have open, as `pipe:[INODE]`. */
function listPipes(pids: readonly number[], access: Access): Set<string> {
  const links = pids.flatMap(listDescriptorLinks);
  return new Set(links.flatMap((link) => readPipe(link, access) ?? []));
}

function listDescriptorLinks(pid: number): string[] {
  try {
    return readdirSync(`/proc/${pid}/fd`).map((descriptor) => `/proc/${pid}/fd/${descriptor}`);
  } catch {
    // The process has exited, or belongs to another user.
    return [];
  }
}

function readPipe(link: string, access: Access): string | undefined {
  try {
    const target = readlinkSync(link);
    if (!target.startsWith("pipe:")) return undefined;
    return lstatSync(link).mode & ACCESS_BITS[access] ? target : undefined;
  } catch {
    // The file descriptor has been closed.
    return undefined;
  }
}
