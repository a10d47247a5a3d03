import { homedir } from "node:os";
import { join } from "node:path";

/** The folder for the servers that the tests download. */
export const CACHE: string = join(process.env.XDG_CACHE_HOME || join(homedir(), ".cache"), "holdfast");
