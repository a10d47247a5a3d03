import { conformance } from "holdfast/conformance";
import { ioredis } from "holdfast/ioredis";
import { Redis } from "ioredis";
import { afterAll, inject, test, vi } from "vitest";

// The published build differs from the sources: its Lua is minified, and its entry points share classes.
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
