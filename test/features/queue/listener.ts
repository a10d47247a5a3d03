import { until } from "../../support/until.ts";

/** Records received messages, and lets a test wait for a specific one. */
export interface Ear {
  received: string[];
  onMessage(message: string): void;
  receives(message: string): Promise<void>;
}

export function ear(): Ear {
  const received: string[] = [];
  return {
    received,
    onMessage: (message) => void received.push(message),
    receives: (message) => until(async () => received.includes(message), `${message} was not received`),
  };
}
