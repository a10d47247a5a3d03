// TypeScript's API runs the compiler in a child process, which has to be closed.
import { API, type TranspileOptions } from "typescript/sync";

/** Compiles one file to JavaScript, without checking its types. */
export function transpile(source: string, compilerOptions: TranspileOptions["compilerOptions"]): string {
  using compiler = new API();
  return compiler.transpileModule(source, { compilerOptions }).outputText;
}
