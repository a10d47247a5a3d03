import type { Transport } from "../../../src/index.ts";
import { NAME_BY_SOURCE } from "../../../src/protocol/all.ts";
import { SIGNATURES } from "../../../src/protocol/signatures.ts";

export interface Doubling {
  /** Runs after the first copy of each release. */
  between?(): unknown;
  /** Receives the outcome of each second copy. */
  outcomes?: string[];
}

/** Sends each release twice and returns the second response, as a gateway does that retries unnoticed. */
export function withDoubledReleases(transport: Transport, { between, outcomes }: Doubling = {}): Transport {
  return {
    ...transport,
    async eval(script, ...rest) {
      const name = NAME_BY_SOURCE.get(script);
      if (!name || SIGNATURES[name].kind !== "release") return transport.eval(script, ...rest);

      await transport.eval(script, ...rest);
      await between?.();
      const reply = await transport.eval(script, ...rest);
      outcomes?.push((reply as [string])[0]);
      return reply;
    },
  };
}
