// Needs no package and no server, so `npm test` covers the database adapter on any machine.
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, vi } from "vitest";
import { SHORT_SUITE } from "../../support/short-suite.ts";
import { testDatabaseConformance } from "./support/conformance.ts";

const folder = mkdtempSync(join(tmpdir(), "holdfast-sqlite-"));
afterAll(() => rmSync(folder, { recursive: true }));

// The adapter turns away a statement that has waited for 4 s, which a burst can reach on a busy machine.
vi.setConfig({ maxConcurrency: 8 });
testDatabaseConformance("node:sqlite", () => join(folder, "locks"), SHORT_SUITE);
