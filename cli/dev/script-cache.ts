// Serves EVALSHA. A client hashes a script with its key-locking flag, which no backend of `holdfast dev` gets to see.
import { createHash } from "node:crypto";
import type { Command } from "./backend.ts";

/** A client whose script is not kept gets NOSCRIPT, and sends the source. */
const MAX_SCRIPTS = 500;
const MAX_SCRIPT_LENGTH = 100_000;

export class ScriptCache {
  readonly #sourceByHash = new Map<string, string>();

  /** Replaces a known hash with its source, and keeps track of the scripts that other commands load or flush. */
  resolveHash(command: Command): Command {
    const { name, args } = command;
    const [first = "", ...rest] = args;
    if (name === "EVAL" || name === "EVAL_RO") this.#add(first);
    if (name === "SCRIPT" && first.toUpperCase() === "FLUSH") this.#sourceByHash.clear();
    if (name !== "EVALSHA" && name !== "EVALSHA_RO") return command;

    const source = this.#sourceByHash.get(first.toLowerCase());
    return source === undefined ? command : { name: name.replace("SHA", ""), args: [source, ...rest] };
  }

  #add(source: string): void {
    if (source.length > MAX_SCRIPT_LENGTH) return;

    if (this.#sourceByHash.size >= MAX_SCRIPTS) this.#sourceByHash.clear();
    this.#sourceByHash.set(createHash("sha1").update(source).digest("hex"), source);
  }
}
