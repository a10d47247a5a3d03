import { until } from "../until.ts";

/** Records received messages, and lets a test wait for a specific one. */
export interface MessageRecorder {
  received: string[];
  onMessage(message: string): void;
  receives(message: string): Promise<void>;
}

export function messageRecorder(): MessageRecorder {
  const received: string[] = [];
  return {
    received,
    onMessage: (message) => void received.push(message),
    receives: (message) => until(async () => received.includes(message), `${message} was not received`),
  };
}
