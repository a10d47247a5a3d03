import { root } from "../../support/docs/markdown.ts";
import { findSample } from "../../support/docs/samples.ts";
import { NODE } from "../../support/processes/executables.ts";
import { type Service, startService } from "../../support/processes/start.ts";

/** Starts the stand-in service from this repository, which has the same layout as the installed package. */
export function startStandIn(): Promise<Service> {
  const file = findSample("examples/README.md", "stand-in").trim().replace("node node_modules/holdfast/", "");
  return startService(root, [NODE, file], {});
}

/** Stops the stand-in service, and resolves to the requests that it has printed. */
export async function stopAndListRequests(standIn: Service): Promise<string[]> {
  standIn.kill("SIGTERM");
  return (await standIn.ended).printed.match(/^POST .*/gm) ?? [];
}
