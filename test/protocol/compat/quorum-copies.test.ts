import { createRequire } from "node:module";
import { expect, test } from "vitest";
import { memory } from "../../../adapters/memory.ts";
import { rejection } from "../../support/bench.ts";
import * as fourth from "./released/8a1e511.js";
import { RELEASED, today, type Version } from "./versions.ts";

const require = createRequire(import.meta.url);
const commonJs: Version = { ...require("holdfast"), ...require("holdfast/quorum") };
const three = () => [memory(), memory(), memory()];

test.each(Object.entries({ ...RELEASED, "8a1e511": fourth as Version }))(
  "mixing quorum() and createLocks() with those of %s fails with the reason",
  (_, released) => {
    expect(() => today.createLocks(released.quorum(three()))).toThrow(/incompatible versions of holdfast/);
    expect(() => released.createLocks(today.quorum(three()))).toThrow(/incompatible versions of holdfast/);
  },
);

test.each([
  ["quorum()", today, commonJs, require("holdfast/memory").memory],
  ["createLocks()", commonJs, today, memory],
])("%s works from another copy of the same version", async (_, { createLocks }, { quorum }, server) => {
  const locks = createLocks(quorum([server(), server(), server()], { maxTtl: 0 }), { owner: "worker-7" });
  await locks.request("x", async (lease) => {
    expect(await rejection(locks.acquire("x", { wait: 0 }))).toMatchObject({ code: "TIMEOUT", holder: "worker-7" });
    expect(await locks.query("x")).toMatchObject({ holders: [{ owner: "worker-7" }] });
    await lease.extend();
  });
  expect(await locks.query("x")).toMatchObject({ held: false });
  await locks.close();
});
