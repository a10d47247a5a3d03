// Runs the scenario as the Worker of one version, on the objects of another.
import type { LocksNamespace } from "../../../../adapters/durable-object.ts";
import { released, today, VERSIONS, type Version } from "../versions.ts";
import { scenario } from "./scenario.ts";

export const ReleasedObject: Version["LocksObject"] = released.LocksObject;
export const TodaysObject: Version["LocksObject"] = today.LocksObject;

export interface Report {
  results: unknown[];
  /** The operations that the objects have executed. */
  served: string[];
  refused: string[];
}

export default {
  async fetch(request: Request, bindings: Record<string, LocksNamespace>): Promise<Response> {
    const { worker, objects } = (await request.json()) as { worker: string; objects: string };
    const version = VERSIONS[worker] as Version;
    const binding = bindings[objects] as LocksNamespace;
    const served = new Set<string>();
    const refused = new Set<string>();

    const transport = version.durableObject({
      idFromName: (name) => binding.idFromName(`${worker} ${name}`),
      get: (id) => ({
        async fetch(url, init) {
          const response = await binding.get(id).fetch(url, init);
          const operations = response.status < 400 ? served : refused;
          operations.add(new URL(url).pathname.slice(1));
          return response;
        },
      }),
    });

    const results = await scenario(version, transport);
    return Response.json({ results, served: [...served], refused: [...refused] } satisfies Report);
  },
};
