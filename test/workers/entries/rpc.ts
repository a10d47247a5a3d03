import { WorkerEntrypoint } from "cloudflare:workers";
import { memory } from "../../../adapters/memory.ts";
import { createLocks } from "../../../src/index.ts";
import { instrument } from "../../../src/otel.ts";

export class Billing extends WorkerEntrypoint {
  charge(invoice: number): string {
    return `charged ${invoice}`;
  }
}

interface Env {
  BILLING: { charge(invoice: number): Promise<string> };
}

export default {
  async fetch(request: Request, env: Env): Promise<Response> {
    const plain = createLocks(memory());
    const locks = request.url.endsWith("/traced") ? instrument().traced(plain) : plain;

    const charge = locks.wrap(env.BILLING.charge, { name: (invoice) => `invoice:${invoice}` });
    return new Response(await charge(42).catch(String));
  },
};
