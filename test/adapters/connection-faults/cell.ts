// How a fault sets up its client.
import { until } from "../../support/until.ts";
import type { Client, Server } from "./entries.ts";
import { type Fixture, openFixture, times } from "./fixture.ts";
import type { Scale } from "./scales.ts";

/** What one test of the matrix runs against. */
export interface Cell {
  client: Client;
  server: Server;
  scale: Scale;
}

interface TimedOptions {
  startsDown?: boolean;
  /** Fixtures with the same prefix compete for the same locks. */
  prefix?: string;
}

/** The size that the manual gives. */
export const POOL_SIZE = 2;
/** More than a default pool of pg, postgres.js or mysql2 has. */
export const CROWD = 12;
/** More than a holder has time to try in turn. */
const IDLE_HTTP_CONNECTIONS = 40;

/** For the faults that end when a timeout does. */
export function openTimed(
  { client, server, scale }: Cell,
  { startsDown, prefix }: TimedOptions = {},
): Promise<Fixture> {
  const { responseTimeout, connectTimeout, commandTimeout, isLong } = scale;
  const options = { url: server.url, poolSize: POOL_SIZE, responseTimeout, connectTimeout, isScaled: !isLong };
  return openFixture(client, { ...options, startsDown }, { commandTimeout, prefix });
}

/** For the faults that need no timeout, which could then only fire because the machine is busy. */
export function openPatient(
  { client, scale }: Cell,
  url: string,
  poolSize?: number,
  prefix?: string,
): Promise<Fixture> {
  const { patience, responseTimeout, connectTimeout } = scale;
  const timeouts = { responseTimeout: patience ?? responseTimeout, connectTimeout: patience ?? connectTimeout };
  return openFixture(
    client,
    { url, poolSize, ...timeouts, isScaled: !!patience },
    { commandTimeout: patience, prefix },
  );
}

/** Leaves the client with as many idle connections as a busy application would. */
export async function fillPool(fixture: Fixture, { isHttp }: Server): Promise<void> {
  await fixture.warm(CROWD);
  if (isHttp) await fillFetchPool(fixture);
}

/** The application's own requests share the pool of `fetch`, which has no size limit. */
async function fillFetchPool({ proxy }: Fixture): Promise<void> {
  proxy.blackhole(true);
  const responses = times(IDLE_HTTP_CONNECTIONS, async () => {
    const response = await fetch(`http://127.0.0.1:${proxy.port}`, { method: "OPTIONS" });
    await response.text();
  });
  await until(async () => proxy.connections >= IDLE_HTTP_CONNECTIONS, "fetch did not open its connections");

  proxy.blackhole(false);
  await responses;
}
