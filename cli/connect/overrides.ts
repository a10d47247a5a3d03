import type { Server } from "./servers.ts";
import { type ServerFlags, URL_VARIABLES } from "./sources.ts";

/** What the servers were chosen from. */
export interface Configuration {
  flags: ServerFlags;
  env: NodeJS.ProcessEnv;
  /** The variables in `--env-file`. */
  file: ReadonlyMap<string, string>;
}

/** Says where the locks are if `--env-file` names a server, but the environment overrides it. */
export function overriddenFileWarning(
  { label, from }: Server,
  { flags, env, file }: Configuration,
): string | undefined {
  const isNamed = flags.database !== undefined || flags.redis.length > 0;
  const fileHasServer = (isNamed ? [from] : URL_VARIABLES).some((name) => file.has(name));
  if (!fileHasServer || env[from] === file.get(from)) return undefined;

  return `using the locks on ${label} (from ${from}). ${from} is already set in the environment, which overrides --env-file. Unset it to use the file.`;
}
