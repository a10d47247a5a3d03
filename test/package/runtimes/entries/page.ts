import type { Place } from "../suite/environment.ts";
import { runAll } from "../suite/runner.ts";

declare const place: Place;

/** Runs the whole suite in a browser page, and posts the results to the server that served it. */
const results = await runAll(place, { using: () => import("../suite/using.ts") });
await fetch("/", { method: "POST", body: JSON.stringify(results) });
