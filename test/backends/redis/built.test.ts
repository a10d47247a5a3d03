import { conformance } from "holdfast/conformance";
import { ioredis } from "holdfast/ioredis";
import { Redis } from "ioredis";
import { afterAll, inject, test, vi } from "vitest";

// What is published differs from the sources: its Lua is shortened, and its classes are shared between entries.
vi.setConfig({ maxConcurrency: 40 });

const clients: Redis[] = [];
afterAll(() => Promise.all(clients.map((client) => client.quit())));

conformance({
  test: test.concurrent,
  prefix: inject("redisPrefix"),
  transport: () => {
    const client = new Redis(inject("redisUrl"));
    clients.push(client);
    return ioredis(client);
  },
});
