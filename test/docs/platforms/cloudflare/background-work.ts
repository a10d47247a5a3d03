/** The background work as the manual has it, followed by the application that calls it. */
import { findSample } from "../../../support/docs/samples.ts";

/** The harness has its own `waitUntil`. */
const backgroundSample = findSample("background.ts").replace(/^import { waitUntil }.*/m, "");

export const BACKGROUND_WORK: string = `${backgroundSample}
const syncInventory = ({ signal }) => callTest("work", { signal });
const handleRequest = () => startSync();`;
