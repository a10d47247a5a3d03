import { test, vi } from "vitest";
import { memory } from "../../../adapters/memory.ts";
import { conformance } from "../../../src/conformance/index.ts";

vi.setConfig({ maxConcurrency: 40, testTimeout: 60_000 });
const store = memory();
conformance({ test: test.concurrent, transport: () => store });
conformance({ test: (name, fn) => test.concurrent(`fair, ${name}`, fn), transport: () => store, fair: true });
