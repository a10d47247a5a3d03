import { until } from "../../support/until.ts";

/** Records received messages, and lets a test wait for a specific one. */
export interface Ear {
  heard: string[];
  onMessage(message: string): void;
  hears(message: string): Promise<void>;
}

export function ear(): Ear {
  const heard: string[] = [];
  return {
    heard,
    onMessage: (message) => void heard.push(message),
    hears: (message) => until(async () => heard.includes(message), `${message} was not heard`),
  };
}
