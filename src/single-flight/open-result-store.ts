import type { Context } from "../core/context.ts";
import type { QuorumStore } from "../quorum/quorum-store.ts";
import type { SingleBackendStore } from "../single-backend/single-backend-store.ts";
import { QuorumResultStore } from "./quorum-result-store.ts";
import type { ResultFilter } from "./result-filter.ts";
import type { ResultStore } from "./result-store.ts";
import { SingleBackendResultStore } from "./single-backend-result-store.ts";

export function openResultStore({ store }: Context, filter: ResultFilter): ResultStore {
  if (store.servers) return new QuorumResultStore(store as QuorumStore, filter);
  return new SingleBackendResultStore(store as SingleBackendStore, filter);
}
