import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { runCommand, tryCommand } from "../processes/command.ts";
import { startProcess } from "../processes/start.ts";
import { findOnPath, installWithApt } from "./apt.ts";
import { unpackRedis } from "./unpack-redis.ts";

/** Puts two packages next to its configuration file. Each is a script that unpacks itself. */
const DOWNLOAD = `
case "$*" in *--download-only*) ;; *) exit 100 ;; esac
cd "\${2%/*}"
echo 'mkdir -p usr/bin; cp "$HOME/bin/server" usr/bin/redis-server' > redis.deb
echo 'mkdir -p usr/lib/any-linux-gnu; echo Redis > usr/lib/any-linux-gnu/library' > library.deb`;

let home: string;
let cache: string;
let folder: string;

function fakeProgram(name: string, script: string): void {
  writeFileSync(join(home, "bin", name), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
}

const outputOf = async (program: string): Promise<string> => (await runCommand(program, [])).stdout.trim();

/** Arguments for Node.js. This needs its own process, because `findPrivateRedis` remembers its outcome. */
const FIND_REDIS: string[] = [
  "--eval",
  `import("${new URL("redis.ts", import.meta.url)}").then((redis) => redis.findPrivateRedis()).then(console.log)`,
];

beforeEach(() => {
  home = mkdtempSync(join(tmpdir(), "holdfast-fake apt-"));
  cache = join(home, ".cache/holdfast");
  folder = join(cache, "redis-unpacked");
  for (const name of ["bin", "tmp"]) mkdirSync(join(home, name));

  // `npm test` also runs with only Node.js and npm on PATH.
  vi.stubEnv("PATH", `${process.env.PATH}:/usr/bin:/bin`);

  // The tests' PATH has only these programs, so the machine's apt-get and Redis are out of reach.
  for (const name of ["cat", "cp", "mkdir", "sh", "sleep"]) fakeProgram(name, `exec "${findOnPath(name)}" "$@"`);
  fakeProgram("apt-get", DOWNLOAD);
  fakeProgram("dpkg-deb", 'cd "$3" && . "$2"');
  fakeProgram("flock", 'shift; exec "$@"');
  fakeProgram("server", 'IFS=:; set -- $LD_LIBRARY_PATH; cat "$1/library"');

  vi.stubEnv("HOME", home).stubEnv("PATH", join(home, "bin")).stubEnv("TMPDIR", join(home, "tmp"));
  vi.spyOn(console, "error").mockImplementation(() => {});
});

afterEach(() => {
  vi.unstubAllEnvs().restoreAllMocks();
  rmSync(home, { recursive: true });
});

test("a machine without Redis gets one in the user's cache, which finds its libraries", async () => {
  const printed = await startProcess(home, [process.execPath, ...FIND_REDIS]).succeeds();

  expect(printed).toContain(join(folder, "redis-server"));
  expect(await outputOf(join(folder, "redis-server"))).toBe("Redis");
});

test("a second run needs no download", async () => {
  const path = await unpackRedis(folder);
  fakeProgram("apt-get", "exit 100");

  expect(await unpackRedis(folder)).toBe(path);
  expect(console.error).toHaveBeenCalledExactlyOnceWith(expect.stringContaining(folder));
});

test("a cached Redis that no longer runs is replaced", async () => {
  await unpackRedis(folder);
  rmSync(join(folder, "usr/lib"), { recursive: true });

  expect(await outputOf(await unpackRedis(folder))).toBe("Redis");
});

test("concurrent runs share one copy, and leave no other files", async () => {
  const outputs = await Promise.all([1, 2].map(() => unpackRedis(folder).then(outputOf)));

  expect(outputs).toEqual(["Redis", "Redis"]);
  expect(readdirSync(cache)).toEqual(["redis-unpacked"]);
  expect(readdirSync(join(home, "tmp"))).toEqual([]);
});

test("a run that is killed while it unpacks leaves no partial copy in use", async () => {
  fakeProgram("dpkg-deb", 'cd "$3" && . "$2"; kill -KILL $PPID');
  const { signal } = await startProcess(home, [process.execPath, ...FIND_REDIS]).ended;

  expect(signal).toBe("SIGKILL");
  expect(existsSync(folder)).toBe(false);
});

test.each([
  ["apt-get", 'case "$*" in *update) echo "no network" >&2 ;; *) exit 100 ;; esac', "no network"],
  ["server", 'echo "no library" >&2; exit 127', "no library"],
])("a failure of %s is reported with its cause, and nothing is cached", async (program, script, cause) => {
  fakeProgram(program, script);

  await expect(unpackRedis(folder)).rejects.toThrow(cause);
  expect(readdirSync(cache)).toEqual([]);
});

test("a download that hangs is stopped", async () => {
  fakeProgram("apt-get", "exec sleep 600");

  await expect(unpackRedis(folder, 100)).rejects.toThrow("0.1 s");
});

test("an installation first names its packages", async () => {
  vi.spyOn(process, "getuid").mockReturnValue(0);
  const installed = installWithApt("one", "another");

  expect(console.error).toHaveBeenCalledWith(expect.stringContaining("one, another"));
  await installed;
});

test.each(["invoke-rc.d", "deb-systemd-invoke"])("a package that is installed gets our own %s", async (program) => {
  vi.spyOn(process, "getuid").mockReturnValue(0);
  fakeProgram("apt-get", 'printf "%s\\n" "$@" > "$HOME/arguments"');
  await installWithApt("one");

  const [, dpkgPath = ""] = /^DPkg::Path=(.*)/m.exec(readFileSync(join(home, "arguments"), "utf8")) ?? [];
  vi.stubEnv("PATH", dpkgPath);
  expect(findOnPath(program)).toBe(join(import.meta.dirname, "no-services", program));
  expect(await tryCommand(program, [])).toMatchObject({ code: 0 });
});
