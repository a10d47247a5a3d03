// The shutdown code of the manual, for programs that already contain a `locks.ts`.
import { findSample } from "./samples.ts";

/** The sample, followed by its call for a `server` with this value. */
export function shutdownOf(server: string): string {
  const sample = findSample("shutdown.ts", "shutDownOnSignal").replace(/^import .* from "\.\/locks\.ts";\n/m, "");

  return `${sample}
    import { createServer } from "node:http";
    const server = ${server};
    shutDownOnSignal(server);\n`;
}

/** The sample as docs/platforms/frameworks.md adapts it to the Nest application `app`. */
export function nestShutdown(): string {
  return shutdownOf("app.getHttpServer()").replace("closeLocks()", "app.close()");
}
