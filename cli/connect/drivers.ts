import { createRequire } from "node:module";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { usageError } from "../exits.ts";

function tryResolve(name: string, from: string): string | undefined {
  try {
    return createRequire(from).resolve(name);
  } catch {
    return undefined;
  }
}

/**
 * Loads the first of these packages that the project has, falling back to one installed next to holdfast. With npx,
 * holdfast itself may be outside the project.
 *
 * @param drivers For each package, a function that adapts its default export.
 */
export async function loadDriver<T>(drivers: Record<string, (driver: never) => T>): Promise<T> {
  for (const from of [join(process.cwd(), "package.json"), import.meta.url]) {
    for (const [name, adapt] of Object.entries(drivers)) {
      const file = tryResolve(name, from);
      if (!file) continue;
      const driver = await import(pathToFileURL(file).href).catch(({ message }: Error) => {
        throw usageError(`could not load the "${name}" package: ${message.split("\n")[0]}. Try reinstalling it.`);
      });
      return adapt((driver.default ?? driver) as never);
    }
  }

  const names = Object.keys(drivers);
  throw usageError(
    `--database requires the "${names.join('" or "')}" package, which was not found from ${process.cwd()}. Run holdfast in your project directory, or run: npm install ${names[0]}`,
  );
}
