// Runs the admin route of docs/operate/cli.md.
import { expect, test } from "vitest";
import type { LockSnapshot } from "../../../src/index.ts";
import { sampleBody } from "../../support/docs/samples.ts";
import { SimulatedApp } from "../../support/docs/simulated-app.ts";

/** Sends a request of tenant 7, and resolves to its status and body, or to the code of its error. */
async function send(app: SimulatedApp, body?: object): Promise<unknown> {
  const request = new Request("http://app.test/locks", body && { method: "POST", body: JSON.stringify(body) });
  const call = `
    const response = await manageLocks(request, 7).catch((error) => Response.json(error.code));
    return response.ok ? await response.json() : response.status;`;

  const instance = await app.run(sampleBody("admin.ts") + call, { request });
  await expect.poll(() => instance.state).toBe("ended");
  return instance.value;
}

test("the admin route lists and frees only its own tenant's holders", async () => {
  const app = new SimulatedApp();
  await app.run(`
    const options = { limit: 5, owner: "web-1" };
    for (const name of ["t:7:calls", "t:7:calls", "t:70:calls"]) await locks.acquire(name, options);`);
  const listed = (await send(app)) as LockSnapshot[];
  const [holder] = listed[0]?.holders ?? [];

  expect(listed).toMatchObject([{ name: "t:7:calls", holders: { length: 2 } }]);
  expect(await send(app, { name: "t:70:calls", holder: { owner: "web-1" } })).toBe(403);
  expect(await send(app, { name: "t:7:calls" })).toBe("OPTIONS");
  expect(await send(app, { name: "t:7:calls", holder })).toEqual({ freed: true });
  expect(await send(app)).toMatchObject([{ holders: { length: 1 } }]);
});
