import { afterAll, test } from "vitest";
import { fullSuite } from "../scenarios/on-sources.ts";
import type { Connection } from "./store.ts";

/** Runs the conformance tests whose names match `only`. */
export function testStoreConformance(
  connect: () => Connection | Promise<Connection>,
  { only = /^/, fair = false }: { only?: RegExp; fair?: boolean } = {},
): void {
  const open: Connection[] = [];
  afterAll(() => Promise.all(open.map(({ close }) => close())));
  fullSuite({
    test: (name, run) => only.test(name) && test.concurrent(name, run),
    async transport() {
      const connection = await connect();
      open.push(connection);
      return connection.transport;
    },
    fair,
  });
}
