// Requests to the example services, and the warehouse that they call.
import { expect } from "vitest";
import { latch } from "../../support/network/fault-plan.ts";
import { type MockService, startMockService } from "../../support/network/mock-service.ts";
import type { Service } from "../../support/processes/start.ts";

export async function post(service: Service | undefined, path: string, body = ""): Promise<string> {
  const response = await fetch(`${service?.url}${path}`, { method: "POST", body });
  return `${response.status} ${(await response.text()).trim()}`;
}

export async function stop(services: Service[]): Promise<void> {
  for (const service of services) service.kill("SIGTERM");
  for (const { ended } of services) expect(await ended).toMatchObject({ code: 0, signal: null });
}

/** A warehouse that does not respond until `letGo` is called. */
export async function heldWarehouse(): Promise<{ warehouse: MockService; letGo(): void }> {
  const { opened, open: letGo } = latch();
  const warehouse = await startMockService(() => opened.then(() => ({ body: "100" })));
  return { warehouse, letGo };
}

/** A service that never responds to its first request. */
export async function hangsOnce(): Promise<MockService> {
  const service: MockService = await startMockService(() =>
    service.calls.length === 1 ? new Promise(() => {}) : { body: "100" },
  );
  return service;
}

export async function postForStatus({ url }: Service, path: string, body = ""): Promise<number> {
  return (await fetch(url + path, { method: "POST", body })).status;
}
