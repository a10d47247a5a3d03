import { runCommand } from "../processes/command.ts";
import { findOnPath, installWithApt } from "./apt.ts";

const programs = ["chromium", "chromium-browser", "google-chrome", "google-chrome-stable"];
const ON_MACOS = "/Applications/Google Chrome.app/Contents/MacOS/Google Chrome";

/**
 * Returns the path of a working Chromium: CHROMIUM_PATH if it is set, otherwise the first one on PATH. As root on
 * Debian, falls back to installing it with apt-get, which can take minutes.
 *
 * Start it with `--no-sandbox` when running as root, as in most containers.
 *
 * @throws an Error that says what to provide.
 */
export async function findChromium(): Promise<string> {
  const tried = (await installedChromium()) ? "" : await installWithApt("chromium");
  const path = await installedChromium();
  if (path) return path;
  throw new Error(
    "These tests drive a real browser and found none. Provide one of: CHROMIUM_PATH (an executable of Chromium or " +
      `Chrome), one of ${programs.join(", ")} on PATH, or root on Debian, where apt-get installs it. (${tried})`,
  );
}

/** Like `findChromium`, but installs nothing. */
export async function installedChromium(): Promise<string | undefined> {
  const chosen = process.env.CHROMIUM_PATH;
  if (chosen) {
    if (await answers(chosen)) return chosen;
    throw new Error(`CHROMIUM_PATH is ${chosen}, which does not answer to --version.`);
  }
  for (const path of [...programs.map(findOnPath), ON_MACOS]) {
    // Ubuntu's chromium-browser may be a stub that only says to install the snap.
    if (path && (await answers(path))) return path;
  }
  return undefined;
}

async function answers(path: string): Promise<boolean> {
  return runCommand(path, ["--version"], { timeout: 30_000 }).then(
    ({ stdout }) => /chrom/i.test(stdout),
    () => false,
  );
}

/** Browser arguments for tests. The sandbox does not work as root, and containers have little shared memory. */
export function chromiumArguments(): string[] {
  return ["--disable-dev-shm-usage", ...(process.getuid?.() === 0 ? ["--no-sandbox"] : [])];
}
