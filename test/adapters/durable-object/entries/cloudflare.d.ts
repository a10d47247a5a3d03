declare module "cloudflare:workers" {
  export const env: { LOCKS: import("../../../../adapters/durable-object.ts").LocksNamespace };
  export function waitUntil(promise: Promise<unknown>): void;
  export class WorkerEntrypoint {}
}
