import { cp, symlink, writeFile } from "node:fs/promises";
import { basename, join } from "node:path";
import { root } from "./project.ts";
import { run } from "./run.ts";

const GENERATED = /^(\.git|node_modules|dist|\.next|\.wrangler|\.run-.*|cache|\.temp)$/;

/** Adds what macOS, Vim and Emacs leave in a folder. The lock file of Emacs is a link that leads nowhere. */
async function addStrayFiles(folder: string): Promise<void> {
  for (const name of [".DS_Store", ".keys.ts.swp", "keys.ts~"]) await writeFile(join(folder, name), "\0\0\0\x01");
  await symlink("user@host.1", join(folder, ".#keys.ts"));
}

/**
 * Copies the working tree into a new git repository, with stray files but no dependencies or build output. It runs
 * no git command in the working tree, which may be a source archive, or belong to another user as in a container job.
 */
export async function repository(folder: string): Promise<string> {
  await cp(root, folder, { recursive: true, filter: (path) => !GENERATED.test(basename(path)) });
  await addStrayFiles(join(folder, "src/protocol"));

  const identity = ["-c", "user.name=test", "-c", "user.email=test@test", "-c", "commit.gpgsign=false"];
  const git = (...words: string[]) => run(folder, "git", [...identity, ...words]);
  await git("init", "--quiet");
  await git("add", "--all");
  // Git ignores the stray files, but a clone should have them too.
  await git("add", "--force", "src/protocol");
  await git("commit", "--quiet", "--message", "sources");
  return folder;
}
