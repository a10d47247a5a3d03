import { cp } from "node:fs/promises";
import { basename } from "node:path";
import { root } from "./project.ts";
import { run } from "./run.ts";

const GENERATED = /^(\.git|node_modules|dist|\.next|\.wrangler|\.run-.*|cache|\.temp)$/;

/**
 * Copies the working tree into a new git repository, without dependencies or build output. It runs no git command in
 * the working tree, which may be a source archive, or belong to another user as it does in a container job.
 */
export async function repository(folder: string): Promise<string> {
  await cp(root, folder, { recursive: true, filter: (path) => !GENERATED.test(basename(path)) });

  const identity = ["-c", "user.name=test", "-c", "user.email=test@test", "-c", "commit.gpgsign=false"];
  const git = (...words: string[]) => run(folder, "git", [...identity, ...words]);
  await git("init", "--quiet");
  await git("add", "--all");
  await git("commit", "--quiet", "--message", "sources");
  return folder;
}
