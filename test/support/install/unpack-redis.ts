// Unpacks Debian's or Ubuntu's Redis into the user's cache. Unlike an installation, this needs no root and leaves the
// system as it was.
import { chmod, mkdir, mkdtemp, readdir, rename, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { runCommand, tryCommand } from "../processes/command.ts";
import { findOnPath } from "./apt.ts";
import { CACHE } from "./cache.ts";

const DOWNLOAD_TIMEOUT_MS = 90_000;

/** Runs the unpacked server with the unpacked libraries. */
const LAUNCHER = `#!/bin/sh
root=\${0%/*}
for libraries in "$root"/lib/*-linux-* "$root"/usr/lib/*-linux-*; do
  export LD_LIBRARY_PATH="$libraries\${LD_LIBRARY_PATH:+:$LD_LIBRARY_PATH}"
done
exec "$root/usr/bin/redis-server" "$@"
`;

/** Keeps the machine's sources and proxies, but makes apt write only to `folder`. Its hooks would write elsewhere. */
const aptConfigFor = (folder: string): string => `
#clear APT::Update;
#clear APT::Install;
#clear AptCli::Hooks;
#clear Dir::Cache;
Dir::Cache "${folder}";
Dir::Cache::archives "${folder}";
Dir::State::lists "${folder}/lists";
Dir::Log "${folder}";
Debug::NoLocking "true";
Acquire::Languages "none";
Acquire::Retries "1";
`;

const launcherIn = (folder: string): string => join(folder, "redis-server");

/** Returns the path of a redis-server in `folder`, which is downloaded unless it already runs. */
export async function unpackRedis(
  folder: string = join(CACHE, "redis-unpacked"),
  timeoutMs: number = DOWNLOAD_TIMEOUT_MS,
): Promise<string> {
  if (await hasWorkingRedis(folder)) return launcherIn(folder);
  if (!findOnPath("apt-get")) throw new Error("apt-get is not available");

  console.error(
    `Downloading Redis with apt-get (at most ${timeoutMs / 1000} s), to unpack it into ${folder}. Nothing is installed.`,
  );

  // An upgrade of the system may have removed a library that an earlier copy needs.
  await rm(folder, { recursive: true, force: true });
  await mkdir(dirname(folder), { recursive: true });

  const downloads = await mkdtemp(join(tmpdir(), "holdfast-apt-"));
  try {
    const packages = await downloadPackages(downloads, timeoutMs);
    await extractPackages(packages, folder);
    return launcherIn(folder);
  } finally {
    await rm(downloads, { recursive: true, force: true, maxRetries: 3 });
  }
}

function hasWorkingRedis(folder: string): Promise<boolean> {
  return runCommand(launcherIn(folder), ["--version"]).then(
    () => true,
    () => false,
  );
}

/** Downloads Redis and those of its dependencies that this machine lacks. Returns their paths. */
async function downloadPackages(folder: string, timeoutMs: number): Promise<string[]> {
  const config = join(folder, "apt.conf");
  await writeFile(config, aptConfigFor(folder));
  await mkdir(join(folder, "lists"));
  // As root, apt downloads as the user _apt.
  await chmod(folder, 0o755);

  const deadline = Date.now() + timeoutMs;
  async function aptGet(...args: string[]) {
    const timeout = Math.max(1, deadline - Date.now());
    const pending = tryCommand("apt-get", ["-c", config, "-qq", ...args], { timeout });
    const result = await pending;
    if (pending.child.killed) throw new Error(`apt-get did not finish within ${timeoutMs / 1000} s`);
    return result;
  }

  // The machine's own lists may be empty or stale. The update may fail because of a source that Redis does not need.
  const update = await aptGet("update");
  const options = ["--download-only", "--reinstall", "--no-install-recommends"];
  const download = await aptGet("install", ...options, "redis-server", "redis-tools");
  if (download.code !== 0) {
    const firstLines = [update, download].map(({ stderr }) => stderr.split("\n")[0]);
    throw new Error(`apt-get failed: ${firstLines.filter(Boolean).join("; ")}`);
  }

  const files = await readdir(folder);
  return files.filter((file) => file.endsWith(".deb")).map((file) => join(folder, file));
}

/** Creates `folder` in one step, so that no other run sees a part of it. */
async function extractPackages(packages: string[], folder: string): Promise<void> {
  const staging = await mkdtemp(`${folder}-`);
  try {
    for (const file of packages) await runCommand("dpkg-deb", ["--extract", file, staging]);
    await writeFile(launcherIn(staging), LAUNCHER, { mode: 0o755 });

    const { code, stderr } = await tryCommand(launcherIn(staging), ["--version"]);
    if (code !== 0) throw new Error(`the unpacked redis-server does not run: ${stderr.trim()}`);

    await rename(staging, folder);
  } catch (error) {
    // The rename fails if a concurrent run has finished first.
    if (!(await hasWorkingRedis(folder))) throw error;
  } finally {
    await rm(staging, { recursive: true, force: true });
  }
}
