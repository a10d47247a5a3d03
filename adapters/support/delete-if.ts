import type { Transport } from "../../src/api/transport.ts";
import { DELETE_IF } from "../../src/protocol/delete-if.ts";

/** Adds `deleteIf` as a compare-and-delete script, which costs the server half as much as the full release script. */
export function withDeleteIf(transport: Transport): Transport {
  return {
    ...transport,
    deleteIf: async (key, value, timeout) => Number(await transport.eval(DELETE_IF, [key], [value], timeout)),
  };
}
