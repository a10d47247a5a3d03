import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { findSample, samplesOf } from "../../support/docs/samples.ts";

/** Implements the functions that the examples call as requests to `SHOP_URL`. */
const SHOP = `// app/shop.ts
const work = (path: string) => async ({ signal }: { signal: AbortSignal }) =>
  (await fetch(process.env.SHOP_URL + path, { method: "POST", signal })).text();
export const syncShop = (_shop: number, lease: { signal: AbortSignal }) => work("/sync")(lease);
export const buildReport = work("/report");`;

const REPORTS = `// app/reports.ts
import * as shop from "./shop";
export const requireUserId = async () => "ann";
export const buildReport = (_userId: string, lease: { signal: AbortSignal }) => shop.buildReport(lease);`;

/** Next.js drops an action that no page uses. */
const FORM = `// app/form/page.tsx
"use client";
import { useActionState } from "react";
import { sync } from "../actions";
export default function Page() {
  const [text, action] = useActionState(sync, "");
  return <form action={action}>{text}</form>;
}`;

/** Writes files into a project. The first line of each is a comment with its path. */
export function addFiles(folder: string, files: string[]): void {
  for (const code of files) {
    const file = join(folder, code.slice("// ".length, code.indexOf("\n")));
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, code);
  }
}

const PAGE = "docs/platforms/nextjs.md";
const SAMPLES = samplesOf(PAGE, "tsx");

/** A copy of the page's route with the line for the Edge runtime. */
const EDGE_ROUTE =
  findSample(PAGE, "function POST(").replace("api/sync", "api/edge-sync") + findSample(PAGE, "export const runtime");

/** Writes the Next.js examples from the manual into a project unchanged. `cacheComponents` rejects the Edge route. */
export function addSamples(folder: string, { cacheComponents = true }: { cacheComponents?: boolean } = {}): void {
  addFiles(folder, [...SAMPLES, ...(cacheComponents ? [] : [EDGE_ROUTE]), SHOP, REPORTS, FORM]);
}
