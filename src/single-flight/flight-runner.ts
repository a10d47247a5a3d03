import { ScriptRunner } from "../backend/script-runner.ts";
import { CORE_SCRIPTS, FLIGHT_SCRIPTS, type FlightScript } from "../protocol/all.ts";

const SCRIPT_SOURCES = { ...CORE_SCRIPTS, ...FLIGHT_SCRIPTS };

/** A runner for the single-flight scripts on the same adapter. The store's own lacks them, to keep its bundle small. */
export function createFlightRunner({
  transport,
  clock,
}: Pick<ScriptRunner, "transport" | "clock">): ScriptRunner<FlightScript> {
  return new ScriptRunner<FlightScript>(transport, clock, SCRIPT_SOURCES);
}
