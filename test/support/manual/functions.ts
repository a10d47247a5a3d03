// Turns examples from the manual into functions that a test can call.
import { transform } from "esbuild";
import { blocksOf, read } from "./markdown.ts";

/** Compiles an example into a function, from the names of its free variables followed by its code. */
export const AsyncFunction = (async () => {}).constructor as new (
  ...parts: string[]
) => (...given: unknown[]) => Promise<never>;

/** Extracts the function with this name from the example on the page that declares it. */
export async function declared<T>(page: string, name: string, surroundings: object): Promise<T> {
  const sample = blocksOf({ path: "", text: read(page) }).find(({ code }) => code.includes(`async function ${name}(`));
  const [, declaration = ""] = /^(?:export )?(async function[\s\S]*?^})/m.exec(sample?.code ?? "") ?? [];
  const { code } = await transform(declaration, { loader: "ts" });
  return new AsyncFunction(...Object.keys(surroundings), `${code}return ${name};`)(...Object.values(surroundings));
}
