import type { Context } from "../core/context.ts";
import type { QuorumStore } from "../quorum/quorum-store.ts";
import type { BackendStore } from "../store/backend-store.ts";
import type { Flight } from "./flight.ts";
import { QuorumFlight } from "./quorum-flight.ts";
import type { ResultStore } from "./result-store.ts";
import { ServerFlight } from "./server-flight.ts";

export function openResultStore({ store }: Context, flight: Flight): ResultStore {
  if (store.servers) return new QuorumFlight(store as QuorumStore, flight);
  return new ServerFlight(store as BackendStore, flight);
}
