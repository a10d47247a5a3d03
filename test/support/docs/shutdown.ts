// The shutdown code of the manual, for programs that already contain a `locks.ts`.
import { findSample } from "./samples.ts";

/** The sample with another server in place of its own. */
export function shutdownOf(server: string): string {
  return findSample("docs/operate/production.md", "const server = ")
    .replace(/^import .* from "\.\/locks\.js";\n/m, "")
    .replace(/^const server = .*/m, `const server = ${server};`);
}

/** The sample as docs/platforms/frameworks.md adapts it to the Nest application `app`. */
export function nestShutdown(): string {
  return shutdownOf("app.getHttpServer()").replace("closeLocks()", "app.close()");
}
